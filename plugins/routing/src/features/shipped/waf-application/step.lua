local F = features

function F.choose_waf_application(r, name) r.txn:set_var("txn.waf_application", name) end
