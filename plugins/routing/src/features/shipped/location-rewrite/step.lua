local F = features

function F.plan_location(r, rewrite) r.location = F.expand(r, rewrite.to) end
