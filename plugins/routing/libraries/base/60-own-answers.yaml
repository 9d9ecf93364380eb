templateSnippets:
  # A map holds the pages. Errors always read it, so that their first page needs no reload either. txn.own_page may name another entry
  # than that of the status.
  base-error-pages:
    template: |
      {% set usual = ["500", "502", "503", "504", "404"] %}
      {% set further = ["400", "401", "403", "405", "407", "408", "410", "413", "421", "422", "425", "429", "501"] %}
      {% set always = routing.features.hasOwnErrorFiles ? usual : usual.concat(further) %}
      {% include "base-error-lines" with {statuses: always} %}
      {% for status, page in settings.errorPages %}
          {% if length(page) > 12000 %}
          {% do fail("settings.errorPages." + status + " is longer than 12000 characters") %}
          {% endif %}
          {% memo status, page %}
          {% entry "error-pages", status, b64encode(page.trim().replaceAll("\n", " ")) %}
          {% endmemo %}
          {% if !always.includes(status) %}
          http-error status {{ status | word }} content-type text/html lf-string {% include "error-page" with {status} %}
          {% endif %}
      {% endfor %}

  # Makes HAProxy take its errors with these statuses from the map.
  base-error-lines:
    internal: true
    template: |
      {% set stock = {
        "500": ["Internal Server Error", "An internal server error occurred."],
        "502": ["Bad Gateway", "The server returned an invalid or incomplete response."],
        "503": ["Service Unavailable", "No server is available to handle this request: the Service has no endpoints that take it."],
        "504": ["Gateway Time-out", "The server didn't respond in time."],
        "404": ["Not Found", "The resource could not be found."],
        "400": ["Bad request", "Your browser sent an invalid request."],
        "401": ["Unauthorized", "You need a valid user and password to access this content."],
        "403": ["Forbidden", "Request forbidden by administrative rules."],
        "405": ["Method Not Allowed", "The resource does not support the method."],
        "407": ["Unauthorized", "You need a valid user and password to access this content."],
        "408": ["Request Time-out", "Your browser didn't send a complete request in time."],
        "410": ["Gone", "The resource is no longer available and will not be available again."],
        "413": ["Payload Too Large", "The request entity exceeds the maximum allowed."],
        "421": ["Misdirected Request", "Request sent to a non-authoritative server."],
        "422": ["Unprocessable Content", "The server cannot process the contained instructions."],
        "425": ["Too Early", "Your browser sent early data."],
        "429": ["Too Many Requests", "You have sent too many requests in a given amount of time."],
        "501": ["Not Implemented", "The server does not support the functionality required to fulfill the request."]
      } %}
      {% for status in statuses %}
      {% set title = stock[status][0] %}
      {% set cause = stock[status][1] %}
      {% memo status, title, cause %}
      {% set page = "<html><body><h1>" + status + " " + title + "</h1> " + cause + " </body></html>" %}
          http-error status {{ status | word }} content-type text/html hdr cache-control no-cache{% if status === "503" %} hdr haptic-reason %[be_name,nbsrv,bool,iif(,no-endpoints)]{% endif %} lf-string %[var(txn.own_page,{{ status | word }}),map_str({{ path("map", "error-pages") }},{{ b64encode(page) | arg }}),b64dec]
      {% endmemo %}
      {% endfor %}

  own-answer:
    template: |
      {# The error page of the status, or a line of text. #}
          http-request return status {{ status | word }} content-type text/html lf-string {% include "error-page" with {status} %} if { var(txn.own_page,{{ status | word }}),map_str({{ path("map", "error-pages") }}) -m found }
          http-request return status {{ status | word }} content-type text/plain string "{{ text }}\n"

  # Tells the kind of a 503, but names no object. A route with features gets here unfinished if one of its steps has failed.
  base-unavailable:
    internal: true
    formerly: ['82abb04f0d64']
    template: |
      {% set texts = {
        closed: "closed: a guard of this route is invalid or cannot run",
        quarantined: "quarantined: the definition of this route was refused",
        "no-endpoints": "no backend: the route has no endpoints"
      } %}
          http-request set-var(txn.cause) str(closed) if { var(txn.r) -m end ||closed } or { var(txn.stage) -m found }
          http-request set-var(txn.cause) str(quarantined) if { var(txn.r) -m end ||quarantined }
          http-request set-var(txn.cause,ifnotset) str(no-endpoints)
          http-after-response set-header haptic-reason %[var(txn.cause)] if { var(txn.cause) -m found }
          {% for cause, text in texts %}
          http-request return status 503 content-type text/plain string "{{ text }}\n" if { var(txn.cause) -m str {{ cause | word }} } !{ var(txn.own_page,503),map_str({{ path("map", "error-pages") }}) -m found }
          {% endfor %}
          {% include "own-answer" with {status: "503", text: "no backend"} %}

  # Closes a route whose guard cannot run, if the condition `when` holds.
  base-closed:
    internal: true
    formerly: ['f74f896c51c8']
    template: |
      {# The stock page of "deny" would speak of endpoints. #}
          http-request return status 503 hdr haptic-reason closed content-type text/html lf-string {% include "error-page" with {status: "503"} %} if {{ when | raw }} { var(txn.own_page,503),map_str({{ path("map", "error-pages") }}) -m found }
          http-request return status 503 hdr haptic-reason closed content-type text/plain string "closed: a guard of this route is invalid or cannot run\n" if {{ when | raw }}

  error-page:
    template: |-
      "%[var(txn.own_page,{{ status | word }}),map_str({{ path("map", "error-pages") }}),b64dec]"

  builtin-backends:
    template: |
      {% section "builtin backends" %}
      backend _404 from base
          {% include "profile-*" with {backend: {name: "_404", profile: ""}} %}
          {% include "own-answer" with {status: "404", text: "no route"} %}
      backend _500 from base
          {% include "profile-*" with {backend: {name: "_500", profile: ""}} %}
          {% include "own-answer" with {status: "500", text: "invalid backend reference"} %}
      backend _503 from base
          {% include "profile-*" with {backend: {name: "_503", profile: ""}} %}
          {% include "base-unavailable" %}
      # code|scheme|host|port|mode|segments of the matched prefix|path; an empty part is taken from the request.
      backend _redirect from base
          {% include "profile-*" with {backend: {name: "_redirect", profile: ""}} %}
          {% include "base-sent-target" %}
          http-request set-var(txn.a) var(txn.rid),map_str({{ path("map", "redirects") }})
          http-request set-var-fmt(txn.ls) %[ssl_fc,iif(https,http)]
          {% if settings.trustedProxies !== "any" %}
          http-request set-var(txn.ls) str(https) if { req.hdr(X-Forwarded-Proto) -m str https }
          {% endif %}
          http-request set-var(txn.ls) var(txn.a),field(2,|) if { var(txn.a),field(2,|) -m len gt 0 }
          http-request set-var(txn.lh) var(txn.host)
          http-request set-var(txn.lh) var(txn.a),field(3,|) if { var(txn.a),field(3,|) -m len gt 0 }
          http-request set-var(txn.lo) var(txn.a),field(4,|)
          http-request set-var(txn.lp) path
          http-request set-var(txn.ln) var(txn.a),field(6,|)
          http-request set-var(txn.lq) var(txn.a),field(7,|)
          http-request set-var-fmt(txn.lp) %[var(txn.lq)] if { var(txn.a),field(5,|) -m str full }
          http-request set-var-fmt(txn.lp) %[var(txn.lq)]%[var(txn.ln),concat(,txn.path),lua.below] if { var(txn.a),field(5,|) -m str prefix }
          http-request set-var(txn.lp) str(/) if { var(txn.lp) -m len 0 }
          http-request set-var-fmt(txn.lp) %[var(txn.lp)]?%[query] if { query -m len gt 0 }
          http-request set-var-fmt(txn.loc) %[var(txn.ls)]://%[var(txn.lh)]%[var(txn.lo)]%[var(txn.lp)]
          http-request redirect location %[var(txn.loc)] code 301 if { var(txn.a),field(1,|) -m str 301 }
          http-request redirect location %[var(txn.loc)] code 302 if { var(txn.a),field(1,|) -m str 302 }
          http-request redirect location %[var(txn.loc)] code 303 if { var(txn.a),field(1,|) -m str 303 }
          http-request redirect location %[var(txn.loc)] code 307 if { var(txn.a),field(1,|) -m str 307 }
          http-request redirect location %[var(txn.loc)] code 308 if { var(txn.a),field(1,|) -m str 308 }
          http-request return status 500 content-type text/plain string "invalid redirect\n"
      {% endsection %}
