settings:
  # What servers get: "sent", the path and query as the client sent them but for dot segments, or "normalised", as rules see them.
  forwardedTarget: sent

templateSnippets:
  # Rules see the normalised target. txn.sent is the target for the server, and is set only if there may be anything to normalise.
  # txn.path is the path with repeated slashes merged, and txn.lookup is txn.path as the keys of the maps spell it.
  base-normalise:
    internal: true
    formerly: ['fd5d86174934']
    template: |
      {% if !["sent", "normalised"].includes(settings.forwardedTarget) %}
      {% do fail('settings.forwardedTarget must be "sent" or "normalised"') %}
      {% endif %}
          # --- normalise the target
          acl unusual var(txn.sent) -m found
          {# Every request meets each rule, so conditions set the variables. #}
          acl keeps-sent pathq,set-var(txn.sent) -m found
          http-request set-path '%[path,regsub("/%2e(?=/|$)",/.,gi),regsub("/(%2e|\.){2}(?=/|$)",/..,gi)]' if { pathq -m reg [%;\\\\]|/[./] } keeps-sent { path -m sub -i %2e }
          http-request normalize-uri path-strip-dot if unusual
          http-request normalize-uri path-strip-dotdot full if unusual
          {# With a condition but without "strict", many releases of HAProxy merge slashes instead. "strict" refuses a stray "%". #}
          acl stray-percent var(txn.sent) -m reg %(?![0-9A-Fa-f]{2})
          http-request set-pathq %[var(txn.normal)] if unusual {% if settings.forwardedTarget === "sent" %}keeps-sent {% endif %}stray-percent { pathq,lua.normal-escapes,set-var(txn.normal) -m found }
          http-request normalize-uri percent-decode-unreserved strict if unusual !{ var(txn.normal) -m found }
          http-request normalize-uri percent-to-uppercase strict if unusual !{ var(txn.normal) -m found }
          {% if settings.forwardedTarget !== "sent" %}
          http-request set-var(txn.sent) pathq if unusual
          {% endif %}
          http-request set-var(txn.lookup) path,set-var(txn.path)
          acl target.doubled path -m sub //
          acl target.merged acl(!target.doubled)
          acl target.merged path,regsub(//+,/,g),set-var(txn.path),set-var(txn.lookup) -m found
          {# Not with regsub: it fails when the replacements make a long path longer than HAProxy's buffer, and such a path would miss its rule. #}
          http-request set-var(txn.lookup) var(txn.path),lua.lookup if unusual { pathq,set-var(txn.normal) -m found } target.merged { path -m sub % }

  # Puts back the client's path and query, each unless a rule has changed it.
  base-sent-target:
    internal: true
    template: |
      {# strcmp takes only a variable. #}
          http-request set-path %[var(txn.sent),field(1,?)] if { var(txn.sent) -m found } { path,set-var(txn.part) -m found } { var(txn.normal),field(1,?),strcmp(txn.part) eq 0 }
          http-request set-query %[var(txn.sent),field(2,?,0)] if { var(txn.sent) -m found } { query,set-var(txn.part) -m found } { var(txn.normal),field(2,?,0),strcmp(txn.part) eq 0 }
