import { invalid, setting, unneeded, type Carried } from '../carried.ts';
import { isBoolean, isTrue, type Translator } from '../old-settings.ts';

// The forms that the values of keys have.

export const SAME: Carried = { kind: 'exact', message: 'HAPTIC does the same' };
export const OFF = unneeded('it is switched off');

export const ignoredValue = (expected: string): Carried =>
  unneeded(`ingress-nginx expects ${expected}, so it has no effect today`);

/** A switch. */
export const either =
  (on: Translator | Carried, off: Translator | Carried = OFF): Translator =>
  (value, old, key) => {
    if (!isBoolean(value)) return ignoredValue('true or false');
    const chosen = isTrue(value) ? on : off;
    return typeof chosen === 'function' ? chosen(value, old, key) : chosen;
  };

/** A key that has an effect only while one of these switches is on. */
export const under =
  (switches: string, translate: Translator): Translator =>
  (value, old, key) =>
    switches.split(' ').some((name) => old.isOn(name))
      ? translate(value, old, key)
      : unneeded(`it has no effect without ${switches.replaceAll(' ', ' or ')}`);

export const matching =
  (pattern: RegExp, expected: string, translate: Translator): Translator =>
  (value, old, key) =>
    pattern.test(value) ? translate(value, old, key) : invalid(expected);

export const seconds =
  (path: string): Translator =>
  (value) => {
    if (!/^[+-]?\d+$/.test(value)) return ignoredValue('seconds without a unit');
    return /^[1-9]\d{0,5}$/.test(value) ? setting(path, `${value}s`) : invalid('1 to 999999 seconds');
  };

export const implied = (name: string, value: string): Carried =>
  setting(`annotations.dialects.ingress-nginx.implies.${name}`, value);
