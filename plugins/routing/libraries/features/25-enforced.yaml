templateSnippets:
  # The enforced limits of the operator and of a listener have two buckets each.
  features-enforced-buckets:
    internal: true
    template: |
      {% for bucket in range(2, 6) %}
          http-request sc-set-gpt({{ bucket | word }},3) var(txn.bucket{{ bucket | word }}) if { var(txn.bucket{{ bucket | word }}) -m found }
      {% endfor %}
