{{- if ne .Values.service.type "None" }}
# `helm test`: HAProxy answers through its Service and serves a configuration of the controller. Without one it answers 503.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "haptic.name" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labelsWith" (list . (dict "app.kubernetes.io/component" "test")) | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "haptic.pod" (list . .Values.controller) | nindent 2 }}
  containers:
    - name: test
      image: {{ include "haptic.image" . }}
      imagePullPolicy: {{ include "haptic.pullPolicy" . }}
      command: [node, --input-type=module, --eval]
      args:
        - |
          import { connect } from 'node:net';
          import { text } from 'node:stream/consumers';

          // With `settings.proxyProtocol` HAProxy may expect the header of a load balancer.
          const headers = ['', 'PROXY UNKNOWN\r\n'];
          const ask = async (header) => {
            const socket = connect(80, '{{ include "haptic.name" . }}');
            socket.setTimeout(5000, () => socket.destroy(new Error('no answer within 5 s')));
            socket.write(`${header}GET / HTTP/1.0\r\n\r\n`);
            const [status] = (await text(socket)).split('\r\n');
            return status || 'the connection was closed';
          };
          const deadline = Date.now() + 120_000;
          for (let attempt = 0; ; attempt += 1) {
            const answer = await ask(headers[attempt % 2]).catch(String);
            console.log(answer);
            if (/^HTTP\S* (?!400|503)/.test(answer)) break;
            if (Date.now() > deadline) throw new Error('HAProxy serves no configuration');
            await new Promise((resolve) => setTimeout(resolve, 500));
          }
      securityContext:
        {{- include "haptic.container" .Values.controller | nindent 8 }}
      resources:
        requests: { cpu: 10m, memory: 64Mi }
{{- end }}
