templateSnippets:
  # The agent's action is "deny", "drop" or "redirect"; all three refuse the request.
  features-waf:
    template: |
      {% if settings.features.waf.agent %}
          filter spoe engine waf config {{ path("file", "features-waf.conf") }}
          http-request wait-for-body time {{ settings.timeouts.client | haproxyTime }} if waf-denies or inspected !grpc-stream
          http-request set-var(txn.waf_application,ifnotset) str({{ settings.features.waf.application | arg }}) if inspected
          {# A frame for the agent holds one buffer. #}
          http-request set-var(txn.waf_body) req.body,bytes(0,8192) if inspected
          http-request send-spoe-group waf request if inspected
          {% include "base-closed" with {when: "waf-denies { var(txn.waf.error) -m found }"} %}
          http-request set-var(txn.cause) str(waf) if waf-denies { var(txn.waf.action) -m str deny drop redirect }
          http-request deny status 403 if waf-denies { var(txn.waf.action) -m str deny drop redirect }
      {% else %}
          {% include "base-closed" with {when: "waf-denies"} %}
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
          {% if !isVersion(haproxy.version || "3.0", "3.1") %}
          timeout hello 2s
          timeout idle 2m
          {% endif %}
      spoe-message coraza-req
          args app=var(txn.waf_application) src-ip=src src-port=src_port dst-ip=dst dst-port=dst_port
          args method=method path=path query=query version=req.ver headers=req.hdrs body=var(txn.waf_body)
      spoe-group request
          messages coraza-req
