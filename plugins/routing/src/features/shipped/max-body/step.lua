local F = features

function F.check_size(r) return r.txn:get_var("txn.too_large") and F.refusal(413) end
