# Features that answer or change requests and responses. Part of the library features.

files:
  features-http.lua:
    template: |
      local HTTPS_PORT = {{ routing.features.httpsPort }}
      {# lua cors/step.lua #}
      {# lua rewrites/step.lua #}
      {# lua request-headers/step.lua #}
      {# lua rules/step.lua #}
      {# lua redirect/step.lua #}
      {# lua https-redirect/step.lua #}
      {# lua response-headers/step.lua #}
      {# lua location-rewrite/step.lua #}
      {# lua cookie-domain/step.lua #}
      {# lua cookie-path/step.lua #}
      {# lua error-service/step.lua #}
      {# lua fallback/step.lua #}
      {# lua capture/step.lua #}
      {# lua app-root/step.lua #}
      {# lua max-body/step.lua #}
      {# lua plain-backend/step.lua #}
      {# lua waf-application/step.lua #}
      {# lua bandwidth/step.lua #}
      {# lua responses.lua #}
