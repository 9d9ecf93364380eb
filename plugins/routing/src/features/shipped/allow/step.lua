local F = features

function F.check_allowed(r, ranges) return not F.is_from(r, ranges) and F.refusal(403) end
