import { isJsonObject, type JsonObject } from '@haptic/core/contract';

/**
 * The times in the settings that may be meant as seconds. HAProxy reads a number without a unit as milliseconds, but 30 or
 * 3600 almost always means seconds, unlike 250 or 5000.
 */
export function unitlessTimes(settings: JsonObject): readonly { setting: string; message: string }[] {
  const { timeouts, hardStopAfter } = settings;
  const times = Object.entries(isJsonObject(timeouts) ? timeouts : {}).map(
    ([name, time]) => [`timeouts.${name}`, time] as const,
  );
  return [...times, ['hardStopAfter', hardStopAfter] as const].flatMap(([name, time]) => {
    const count = typeof time === 'string' && /^\d+$/.test(time) ? Number(time) : time;
    if (typeof count !== 'number' || count % 250 === 0) return [];
    const message = `${count} has no unit, so it is ${count} milliseconds: write "${count}s" for seconds or "${count}ms"`;
    return [{ setting: `settings.${name}`, message }];
  });
}
