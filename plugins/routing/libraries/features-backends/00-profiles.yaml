# Features of backends, and the requests that HAProxy makes itself. Part of the library features.

templateSnippets:
  # A probe for alternative names has no client, so operators' rules for clients must not answer it.
  profile-000-features:
    template: |
      {% if backend.features && backend.features.probesNames %}
          http-request allow if { var(txn.probe) -m found }
      {% endif %}

  profile-features:
    template: |
      {% if backend.features %}
      {% set features = backend.features %}
          {% if features.snippet && !settings.features.snippets %}
          {% include "base-closed" with {when: "TRUE"} %}
          {% endif %}
          {% if features.hashFormat %}
          http-request set-var-fmt(txn.hash) {{ features.hashFormat | expr }}
          balance hash var(txn.hash)
          hash-type consistent sdbm avalanche
          {% elif features.balance %}
          balance{% for part in features.balance.split(" ") %} {{ part | word }}{% endfor %}
          {% endif %}
          {% if features.cookie %}
          {% include "features-cookie" with {cookie: features.cookie} %}
          {% endif %}
          {% if features.retry %}
          {% include "features-retry" with {retry: features.retry} %}
          {% endif %}
          {% for name, time in features.timeouts ?? {} %}
          timeout {{ (name === "serverFin" ? "server-fin" : name) | word }} {{ time }}ms
          {% endfor %}
          {% if features.healthCheck && features.healthCheck.http %}
          {% set check = features.healthCheck.http %}
          option httpchk
          http-check send meth {{ check.method ?? "GET" }} uri {{ check.uri | expr }} ver HTTP/1.1 hdr host {{ check.host ?? "localhost" }}
          {% endif %}
          {% if features.keepAlive === false %}
          option http-server-close
          http-reuse never
          {% endif %}
          {% if features.abortOnClose %}
          option abortonclose
          {% endif %}
          {% if features.forwardedFor === false %}
          {# The option cannot be unset, and takes one network. #}
          option forwardfor except 0.0.0.0/0
          {% endif %}
          {% if features.serverNames %}
          {% if features.probesNames %}
          http-request lua.choose-named-server if !{ var(txn.named) -m found }
          http-request deny deny_status 502 if !{ var(txn.named) -m found }
          use-server %[var(txn.named)] if !{ var(txn.named) -m str * }
          {% endif %}
          http-response deny deny_status 502 unless { ssl_s_der,hex,lua.has-name({{ features.serverNames | word }}) -m str yes }
          {% endif %}
          {% if features.ejection %}
          option allbackups
          {% endif %}
          {% if features.queueLimit %}
          {% include "features-queue-limit" with {limit: features.queueLimit} %}
          {% endif %}
          {% if features.sharesCompression %}
          compression algo gzip # inherited
          compression type{% for type in features.compress %} {{ type }}{% endfor %} # inherited
          {% elif features.compress %}
          filter compression
          compression algo gzip
          compression type{% for type in features.compress %} {{ type }}{% endfor %}
          {% endif %}
          {% if features.application %}
          filter fcgi-app {{ (features.fastcgiSection ?? features.application.name) | word }}
          use-fcgi-app {{ (features.fastcgiSection ?? features.application.name) | word }}
          {% endif %}
          {% for line in lines(settings.features.snippets ? features.snippet ?? "" : "") %}
          {{ line | raw }}
          {% endfor %}
      {% endif %}

  features-queue-limit:
    internal: true
    template: |
      {# The keyword "maxqueue" refuses no request. #}
          http-request set-var(txn.cause) str(queue-full) if { queue ge {{ limit | word }} }
          http-request return status 503 hdr haptic-reason queue-full content-type text/html lf-string {% include "error-page" with {status: "503"} %} if { var(txn.cause) -m str queue-full } { var(txn.own_page,503),map_str({{ path("map", "error-pages") }}) -m found }
          http-request return status 503 hdr haptic-reason queue-full content-type text/plain string "queue full: too many requests wait for the pods of this route\n" if { var(txn.cause) -m str queue-full }

  features-cookie:
    template: |
      {% set inserts = (cookie.mode ?? "insert") === "insert" %}
          cookie {{ cookie.name }} {{ cookie.mode ?? "insert" }}
            {%- for word in inserts ? cookie.options ?? ["indirect", "nocache"] : [] %} {{ word }}{% endfor %}
            {%- if cookie.value !== "name" %} dynamic{% endif %}
            {%- if cookie.httpOnly %} httponly{% endif %}
            {%- if cookie.secure === true %} secure{% endif %}
            {%- for domain in cookie.domains ?? [] %} domain {{ domain }}{% endfor %}
            {%- if inserts && cookie.maxIdle %} maxidle {{ cookie.maxIdle + "ms" }}{% endif %}
            {%- if inserts && cookie.maxLife %} maxlife {{ cookie.maxLife + "ms" }}{% endif %}
            {%- if (cookie.path ?? "/") !== "/" %} attr {{ "Path=" + cookie.path }}{% endif %}
            {%- if cookie.maxAgeSeconds !== undefined %} attr {{ "Max-Age=" + cookie.maxAgeSeconds }}{% endif %}
            {%- if cookie.sameSite %} attr {{ "SameSite=" + cookie.sameSite }}{% endif %}
          {% if cookie.value !== "name" %}
          dynamic-cookie-key {{ settings.features.cookieKey }}
          {% endif %}
          {% if cookie.secure === "tls" %}
          http-request set-var(txn.https) bool(true) if { req.hdr(X-Forwarded-Proto) -m str https }
          http-after-response replace-header Set-Cookie {{ "^(" + regex(cookie.name) + "=.*)" }} '\1; Secure' if { var(txn.https) -m found }
          {% endif %}
          {% if cookie.asHeader %}
          http-request add-header Cookie {{ cookie.name | word }}=%[req.hdr({{ cookie.name | word }})] if { req.hdr({{ cookie.name | word }}) -m found }
          http-after-response set-header {{ cookie.name | word }} %[res.cook({{ cookie.name | word }})] if { res.cook({{ cookie.name | word }}) -m found }
          http-after-response del-header Set-Cookie if { res.cook({{ cookie.name | word }}) -m found } { res.fhdr_cnt(Set-Cookie) eq 1 }
          {% endif %}
          {% if cookie.changeOnFailure === false %}
          option redispatch 0
          {% endif %}

  features-retry:
    template: |
      {% set words = {connect: "conn-failure", reset: "empty-response", timeout: "response-timeout", invalid: "junk-response"} %}
          retries {{ retry.retries ?? 3 }}
          retry-on{% for cause in retry.on ?? ["connect"] %} {{ words["" + cause] ?? cause }}{% else %} none{% endfor %}
          {% if retry.knownMethods %}
          http-request disable-l7-retry if !{ method GET HEAD OPTIONS TRACE PUT DELETE }
          {% elif !retry.nonIdempotent %}
          http-request disable-l7-retry if { method POST PATCH LOCK }
          {% endif %}

  section-features-files:
    template: |
      {# A server that is added at run time finds only loaded files, and its backend may have had no server at the start. #}
      {% if length(routing.features.authorities) + length(routing.features.certificates) > 0 %}
      {% section "backend _preloaded" %}
      backend _preloaded from base
          {% for file in routing.features.authorities %}
          {% do files.put("ca", file.key, file.value) %}
          server ca{{ loop.index }} 127.0.0.1:1 disabled ssl verify required ca-file {{ path("ca", file.key) }}
          {% endfor %}
          {% for file in routing.features.certificates %}
          {% cert file.key, file.value %}
          server crt{{ loop.index }} 127.0.0.1:1 disabled ssl verify none crt {{ path("certificate", file.key) }}
          {% endfor %}
      {% endsection %}
      {% endif %}
      {% for application in routing.features.applications %}
      {% section "fcgi-app " + application.name %}
      fcgi-app {{ application.name | word }}
          docroot /
          {% if application.index %}
          index {{ application.index }}
          {% endif %}
          {% for name, format in application.parameters %}
          set-param {{ name | word }} {{ format | expr }}
          {% endfor %}
      {% endsection %}
      {% endfor %}

files:
  features-names.lua:
    template: |
      {# lua server-names.lua #}
