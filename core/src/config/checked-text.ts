import { z } from 'zod';
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { parseFieldPath } from '../contract/field-path.ts';
import { parseFieldSelector } from '../contract/field-selector.ts';
import { parseLabelSelector } from '../contract/label-selector.ts';
import { Refused } from '../contract/errors.ts';

/** A schema for strings that `parse` accepts. Its error becomes the validation message; the value stays a string. */
export function checkedText(parse: (text: string) => unknown) {
  return z.string().superRefine((text, context) => {
    try {
      parse(text);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      context.addIssue({ code: 'custom', message: error.message });
    }
  });
}

export const fieldPath = checkedText(parseFieldPath);
export const labelSelector = checkedText(parseLabelSelector);
export const fieldSelector = checkedText(parseFieldSelector);

/**
 * A pattern of an assertion; `^` and `$` stand for the ends of lines. RE2 syntax, because its time is linear in the
 * text: no pattern can make validation hang.
 * @throws Refused for text that is no pattern.
 */
export function parsePattern(text: string): RE2JS {
  try {
    return RE2JS.compile(text, RE2JS.MULTILINE);
  } catch (error) {
    const reason = error instanceof RE2JSSyntaxException ? error.getDescription() : String(error);
    throw new Refused(`pattern "${text}" is not valid: ${reason}`);
  }
}
