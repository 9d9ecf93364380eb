local F = features

function F.plan_cookie_domain(r, rewrite) r.cookie_domain = F.expand(r, rewrite.to) end
