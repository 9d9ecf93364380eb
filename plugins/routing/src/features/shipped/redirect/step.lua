local F = features

function F.send_redirect(r, to) return F.redirect(to.status, F.expand(r, to.location)) end
