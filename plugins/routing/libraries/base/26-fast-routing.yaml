# Lookups of the frontend that spare requests router.lua. Whatever they leave undecided goes there.

settings:
  # Whether common routes and features run as rules of HAProxy. False runs them in Lua, with the same answers at a higher cost.
  fastTier: true

maps:
  # "<parent>/~<port>", "<parent>/*<port>" and "*<port>" -> the value in hosts.map
  wildcards: { match: str, value: str, layer: host, internal: true }
  # "?<list>|" -> rules; the digest in a rule -> its route value
  fast-lists: { match: str, value: str, layer: list, internal: true }

templateSnippets:
  # The first line of an ACL that holds ends it, so these are tried in order, and only by requests that need them.
  base-fast-lookups:
    internal: true
    template: |
      {% if routing.fastTier.routes %}
      {% entries "wildcards", routing.wildcards %}
          {# A host that is too long for the lines below gets no value. #}
          acl host-known var(txn.host) -m len gt 253
          acl host-known var(txn.host),field(2,.,0),concat(/~,txn.p),map_str({{ path("map", "wildcards") }}),set-var(txn.hv) -m found
          {% for label in range(2, 7) %}
          acl host-known var(txn.host),field({{ label | word }},.,0),concat(/*,txn.p),map_str({{ path("map", "wildcards") }}),set-var(txn.hv) -m found
          {% endfor %}
          acl host-known var(txn.host),field(7,.) -m found
          acl host-known str(*),concat(,txn.p),map_str({{ path("map", "wildcards") }}),set-var(txn.hv) -m found
          acl path-known var(txn.hv),word(3,|),set-var(txn.k),concat(,txn.lookup,/?),map_beg({{ path("map", "paths") }}),set-var(txn.r) -m found
      {% endif %}

  # No fetch takes the name of a header from a variable. So one fixed expression searches the text "<method>\n<rules>\n<path>\n<headers>"
  # for the first rule whose conditions recur in the request. If it finds none, or fails, the text is no key of the map.
  base-fast-lists:
    internal: true
    formerly: ['aaa95321afee']
    template: |
      {% if routing.fastTier.routes %}
      {% entries "fast-lists", routing.fastLists %}
      {% set line = "[^\\n]*+\\n" %}
      {% set otherHeaders = "(?:(?!\\2)" + line + ")*+" %}
      {% set conditions = [
        "p([^&]++)&(?=" + line + "\\2)",
        "i([^&]++)&(?=" + line + "(?i:\\2))",
        "P([^&]++)&(?=" + line + "\\2[/\\n])",
        "I([^&]++)&(?=" + line + "(?i:\\2)[/\\n])",
        "m:\\1&",
        "h([^:]++:)([^&]++)&(?=" + line + line + otherHeaders + "\\2.\\3\\r\\n" + otherHeaders + "\\z)"
      ] %}
      {# HAProxy cuts a text that exceeds its buffer, and a rule must not miss its header by that. #}
      {% set isWhole = "(?=[^:\\n]*+\\n|(?s:.*+)(?<=\\r\\n\\r\\n))" %}
      {% set request = "method,concat(\\n,txn.fast_list,\\n),concat(,txn.lookup,\\n),concat(,txn.fast_head)" %}
      {% set search = "^([^&\\n]++)\\n" + isWhole + "(?:[^,\\n]*+,)*?(?|" + conditions.join("|") + ")*+>(\\w++)(?s:.*)" %}
          http-request set-var(txn.fast_head) req.hdrs if { var(txn.r) -m beg ? } { var(txn.r),map_str({{ path("map", "fast-lists") }}),set-var(txn.fast_list) -m sub : }
          http-request set-var(txn.r) {{ (request + ",regsub('" + search + "',\\4),map_str(" + path("map", "fast-lists") + ")") | expr }} if { var(txn.fast_list) -m found }
      {% endif %}
      {% include "base-exit-*" %}
