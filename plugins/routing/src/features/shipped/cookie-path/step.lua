local F = features

function F.plan_cookie_path(r, rewrite) r.cookie_path = F.expand(r, rewrite.to) end
