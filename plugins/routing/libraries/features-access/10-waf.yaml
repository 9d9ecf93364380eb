templateSnippets:
  # The agent's action is "deny", "drop" or "redirect"; all three refuse the request.
  features-waf:
    template: |
      {% if settings.features.waf.agent %}
      {% set waf = routing.features.waf %}
          filter spoe engine waf config {{ path("file", "features-waf.conf") }}
          acl waf-mode-none var(txn.waf_mode,{{ waf.body | word }}) -m str none
          acl waf-mode-whole var(txn.waf_mode,{{ waf.body | word }}) -m str whole
          acl waf-mode-uploads var(txn.waf_mode,{{ waf.body | word }}) -m str except-uploads
          acl waf-structured req.fhdr(content-type) -m reg -i ^(application/(x-www-form-urlencoded|([^;]*[+])?json|(soap[+])?xml)|text/xml)
          acl waf-arrived internal.htx.has_eom
          acl waf-arrived req.hdr_val(content-length),sub(txn.waf_length) eq 0
          acl waf-fits req.body_len,set-var(txn.waf_length),sub(txn.waf_room) le 0
          acl waf-cut var(txn.waf_cut) -m found
          acl waf-blocks var(txn.waf.action) -m str deny drop redirect
          http-request wait-for-body time {{ settings.timeouts.client | haproxyTime }} if waf-denies !waf-mode-none or inspected !grpc-stream !waf-mode-none
          {# The Core Rule Set refuses this header, which curl and clients of S3 send with uploads. A wait has answered and removed it. #}
          http-request del-header expect if { req.fhdr(expect),set-var(txn.waf_expects) -m str -i 100-continue } inspected
          http-request set-var(txn.waf_application,ifnotset) str({{ settings.features.waf.application | arg }}) if inspected
          {# The request must fit into one frame, beside the names of the arguments and the rules of the route. A frame is one buffer. #}
          {% set buffer = waf.ownBufferBytes || $byteCount(settings.limits.headerBytes) + (routing.features.hasOwnBufferSize ? 1024 : 7168) %}
          {% set room = (buffer > 65536 ? 65536 : buffer) - (waf.takesRules ? 2560 : 512) %}
          http-request set-var(txn.waf_room) req.hdrs,length,add(txn.waf_room),neg,add({{ room | word }}) if inspected { url,length,set-var(txn.waf_room) -m found }
          http-request set-var(txn.waf_body) req.body,bytes(0,txn.waf_room) if inspected !waf-mode-none { var(txn.waf_room) -m int gt 0 }
          http-request set-var(txn.waf_cut) str(;cut) if inspected !waf-mode-none !{ acl(waf-fits,waf-arrived) }
          http-request set-var(txn.waf_result) str(too-large) if waf-cut waf-mode-whole or waf-cut waf-mode-uploads waf-structured
          acl waf-too-large var(txn.waf_result) -m str too-large
          {% if !waf.takesRules %}
          {# Other agents may take only frames of 16k, so the start of a body is 8k for them. #}
          http-request set-var(txn.waf_cut) str(;cut) if inspected { var(txn.waf_mode,{{ waf.body | word }}) -m str start } { req.body_len gt 8192 }
          http-request set-var(txn.waf_body) req.body,bytes(0,8192) if waf-cut
          {% endif %}
          http-request send-spoe-group waf request if inspected !{ acl(waf-denies,waf-too-large) }
          http-request set-header expect %[var(txn.waf_expects)] if { var(txn.waf_expects) -m str -i 100-continue } inspected
          {% include "features-waf-result" %}
          {% include "base-closed" with {when: "waf-denies { var(txn.waf.error) -m found }"} %}
          http-request set-var(txn.cause) str(waf) if waf-denies waf-blocks or waf-denies waf-too-large
          http-request lua.refuse 403 if waf-denies waf-blocks replaces-errors
          http-request lua.refuse 413 if waf-denies waf-too-large replaces-errors
          http-request deny deny_status 403 if waf-denies waf-blocks
          http-request deny deny_status 413 if waf-denies waf-too-large
      {% else %}
          {% include "base-closed" with {when: "waf-denies"} %}
      {% endif %}

  # For logs and metrics: txn.waf_result is a word, such as "passed", or "denied:" or "detected:" and the ids of the rules.
  features-waf-result:
    internal: true
    template: |
      {# The rules 949110 and 949111 only add up the scores of the others. #}
          acl waf-by-score var(txn.waf.ruleid) -m int 949110 949111
          http-request set-var(txn.waf_ids) var(txn.waf.ruleid),add(0) if inspected waf-blocks
          http-request set-var(txn.waf_ids) var(txn.waf.rule_ids),regsub(.9491..$,,) if inspected waf-by-score { var(txn.waf.rule_ids) -m reg ^[0-9]+(,[0-9]+)+$ }
          http-request set-var(txn.waf_result) acl(waf-denies),iif(denied,detected),concat(:,txn.waf_ids) if inspected waf-blocks
          http-request set-var(txn.waf_result) str(failed) if inspected { var(txn.waf.error) -m found }
          http-request set-var(txn.waf_result,ifnotset) acl(waf-cut),iif(partial,passed) if inspected
          {% if settings.accessLog %}
          http-request set-var(txn.waf_note) "str(),concat(' waf=',txn.waf_result)" if inspected !{ var(txn.waf_result) -m str passed }
          {% endif %}

  # Not a part of "features-waf", so that it also runs beside an operator's copy of that.
  frontend-routed-290-waf:
    internal: true
    template: |
      {% if routing.features.waf.isOn && !routing.features.waf.takesRules %}
          {% include "base-closed" with {when: "{ var(txn.waf_rules) -m found } waf-denies"} %}
      {% endif %}
      {% if routing.features.waf.isOn && !routing.features.waf.takesBody %}
          {% include "base-closed" with {when: "{ var(txn.waf_mode) -m found } waf-denies"} %}
      {% endif %}

  section-defaults-features-waf:
    template: |
      {% if settings.features.waf.agent %}
      {% section "named defaults waf" %}
      defaults waf
          mode tcp
          timeout connect {{ settings.timeouts.connect | haproxyTime }}
          timeout server 3m
      {% endsection %}
      {% endif %}

  section-features-waf:
    template: |
      {% if settings.features.waf.agent %}
      {% section "backend _waf" %}
      backend _waf from waf
        server agent {{ settings.features.waf.agent }} init-addr libc,none{% if settings.externalNames %} resolvers system{% endif %}
      {% endsection %}
      {% endif %}

files:
  features-waf.conf:
    template: |
      [waf]
      spoe-agent waf
          groups request
          option var-prefix waf
          option set-on-error error
          timeout processing {{ settings.features.waf.timeout | haproxyTime }}
          use-backend _waf
          {# Coraza SPOA refuses a peer that offers larger frames. #}
          {% if (routing.features.waf.ownBufferBytes || $byteCount(settings.limits.headerBytes) + (routing.features.hasOwnBufferSize ? 1024 : 7168)) > 65536 %}
          max-frame-size 65532
          {% endif %}
          {% if !isVersion(haproxy.version || "3.0", "3.1") %}
          timeout hello 2s
          timeout idle 2m
          {% endif %}
      spoe-message coraza-req
          args app=var(txn.waf_application) src-ip=src src-port=src_port dst-ip=dst dst-port=dst_port
          args method=method path=path query=query version=req.ver headers=req.hdrs body=var(txn.waf_body)
          args exportRuleIDs=bool(true){% if routing.features.waf.takesRules %} id=uuid,concat(,txn.waf_rules),concat(,txn.waf_cut){% endif %}
      spoe-group request
          messages coraza-req
