const WHOLE_SECRET = /"kind"\s*:\s*"Secret(List)?"/;

/** Patterns of secrets with their replacements. Each takes linear time on any text. */
const patterns: readonly (readonly [RegExp, string])[] = [
  // A PEM block. If its END line is missing, as in a truncated value, the rest of the text is redacted.
  [/-----BEGIN [A-Z0-9 ]+-----[\s\S]*?(?:-----END [A-Z0-9 ]+-----|$)/g, '[redacted PEM]'],
  // PEM in base64, as in Secrets.
  [/LS0tLS1CRUdJTi[A-Za-z0-9+/=\s]*/g, '[redacted PEM]'],
  [/\b(Bearer)\s+[A-Za-z0-9._~+/=-]+/gi, '$1 [redacted]'],
  // A capital letter, digit or `=` distinguishes credentials from words such as "basic authentication".
  [/\b(Basic|basic|BASIC)\s+(?=\S*[A-Z0-9=])[A-Za-z0-9+/=]{6,}/g, '$1 [redacted]'],
  [/(?<![A-Za-z0-9_-])eyJ[A-Za-z0-9_-]{5,}\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]*/g, '[redacted token]'],
  [/(\b[a-z][a-z0-9+.-]{0,20}:\/\/)[^\s/@:]*:[^\s/@]+@/gi, '$1[redacted]@'],
  [/\b(token|password|passwd|secret|api_?key|access_?key)=[^\s&"']+/gi, '$1=[redacted]'],
];

/** Removes secrets that have a recognizable form. */
export function redactText(text: string): string {
  if (WHOLE_SECRET.test(text)) return '[redacted Secret]';
  let redacted = text;
  for (const [pattern, shown] of patterns) redacted = redacted.replace(pattern, shown);
  return redacted;
}
