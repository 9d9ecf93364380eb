local F = features

-- The request is gone when the response arrives, so its parts are read before.
function F.plan_response(r, edits) F.plan_edits(r, edits, r.response_edits) end
