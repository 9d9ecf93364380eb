local F = features

function F.redirect_root(r, location) return r.path == "/" and F.redirect(302, F.expand(r, location)) end
