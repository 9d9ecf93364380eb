templateSnippets:
  features-timeouts:
    template: |
      {# The timeouts of the route, for its backend. #}
          http-request set-var(txn.server_timeout,ifnotempty) var(txn.r),{# field serverTimeout #}
          http-request set-var(txn.tunnel_timeout,ifnotempty) var(txn.r),{# field tunnelTimeout #}

  profile-features-timeouts:
    template: |
      {# Only a backend may set these. Without its variable, a rule does nothing. #}
          http-request set-timeout server var(txn.server_timeout)
          http-request set-timeout tunnel var(txn.tunnel_timeout)
