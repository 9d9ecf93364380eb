settings:
  tracing:
    # Whether sampled requests get a span. The agent's variables OTEL_EXPORTER_OTLP_* name the collector.
    enabled: false
    # The share of requests without a trace that start one. With 0, only routes with a share of their own have spans.
    percent: 100
    # Whether a request with the header traceparent continues that trace, and is sampled if the header says so.
    continueTraces: true

maps:
  # "default", or the value of a route with a share of its own -> millionths
  trace-shares: { match: str, value: int, layer: leaf, internal: true }

templateSnippets:
  frontend-before-000-traces:
    internal: true
    template: |
      {% if routing.records.traces %}
      {% entry "trace-shares", "default", routing.records.share %}
      {% entries "trace-shares", routing.traceShares %}
          # --- traces
          {% if routing.records.continuesTraces %}
          acl trace-context req.fhdr(traceparent) -m reg ^(?!ff)(?!00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-|$)
          http-request set-var(txn.trace_parent) req.fhdr(traceparent) if trace-context { req.fhdr_cnt(traceparent) eq 1 }
          {% endif %}
          acl traced var(txn.span_id) -m found
          http-request set-var(txn.sent_parent) req.fhdr(traceparent)
          http-request set-var(txn.sent_state) req.fhdr(tracestate)
          http-request set-var(txn.trace_share) str(default),map_str_int({{ path("map", "trace-shares") }},0)
          {% include "base-trace-decision" with {when: ""} %}
      {% endif %}

  # Plain routes leave the frontend with their decision, so all requests are sampled before it. A route with a share takes that back.
  frontend-routed-010-traces:
    internal: true
    template: |
      {% if routing.records.traces %}
          acl own-share var(txn.route_share) -m found
          acl traced var(txn.span_id) -m found
          http-request set-var(txn.route_share) var(txn.r),map_str_int({{ path("map", "trace-shares") }}),set-var(txn.trace_share)
          http-request del-header traceparent if own-share traced
          http-request set-header traceparent %[var(txn.sent_parent)] if own-share traced { var(txn.sent_parent) -m found }
          http-request set-header tracestate %[var(txn.sent_state)] if own-share traced { var(txn.sent_state) -m found } !{ var(txn.trace_parent) -m found }
          {% for name in ["trace", "trace_id", "span", "span_id"] %}
          http-request unset-var(txn.{{ name | raw }}) if own-share traced
          {% endfor %}
          {% include "base-trace-decision" with {when: " own-share"} %}
      {% endif %}

  # agent/src/tracing/span.ts reads the fields of txn.span. A request that is not sampled keeps its headers.
  base-trace-decision:
    internal: true
    template: |
      {# The last digit of the flags is odd if the caller has sampled the request. #}
          http-request set-var(txn.trace_id) var(txn.trace_parent),field(2,-) if{{ when | raw }} { var(txn.trace_share) -m int gt 0 } { var(txn.trace_parent),bytes(54,1) -m str 1 3 5 7 9 b d f }
          http-request set-var(txn.trace_id) uuid,regsub(-,,g) if{{ when | raw }} !{ var(txn.trace_parent) -m found } { rand(1000000),sub(txn.trace_share) lt 0 }
          http-request set-var(txn.span_id) uuid,sha1,bytes(0,8),hex,lower if{{ when | raw }} { var(txn.trace_id) -m found }
          http-request set-var-fmt(txn.span) "%[var(txn.trace_id)],%[var(txn.span_id)],%[var(txn.trace_parent),field(3,-)],%[request_date(us)],%[src],%[ssl_fc],%[req.ver],%[var(txn.host),bytes(0,100),url_enc],%[var(txn.path),bytes(0,200),url_enc],%[req.fhdr(user-agent),bytes(0,160),url_enc]" if{{ when | raw }} traced
          http-request set-var-fmt(txn.trace) 00-%[var(txn.trace_id)]-%[var(txn.span_id)]-01 if{{ when | raw }} traced
          http-request set-header traceparent %[var(txn.trace)] if{{ when | raw }} traced
          http-request del-header tracestate if{{ when | raw }} traced !{ var(txn.trace_parent) -m found }
