local F = features

F.stages.early = {
  { "sourceHeader", F.read_source }, { "capture", F.capture }, { "cors", F.plan_cors }, { "responseHeaders", F.plan_response },
  { "locationRewrite", F.plan_location }, { "cookieDomain", F.plan_cookie_domain }, { "cookiePath", F.plan_cookie_path },
  { "errorService", F.keep_request }, { "errorPages", F.keep_request }, { "appRoot", F.redirect_root }, { true, F.check_size },
  { "cors", F.answer_preflight }, { "rules", F.run_rules }, { "redirect", F.send_redirect }, { "httpsRedirect", F.redirect_to_https },
  { "plainBackend", F.use_plain_backend }, { "wafApplication", F.choose_waf_application },
}
F.stages.limits = { { true, F.check_servers }, { "limits", F.check_limits } }
F.stages.request = {
  { true, F.check_servers }, { true, F.check_access }, { "rewrites", F.plan_rewrites }, { true, F.edit_request }, { "mirrors", F.mirror },
  { "bandwidth", F.limit_bandwidth },
}
