// Numbers, times and bodies as text.

const NONE = '–';
const digits = (value) => String(Number(value.toPrecision(3)));
const orNone = (format) => (value) => value === undefined || value === null ? NONE : format(value);

function scaled(units) {
  return orNone((value) => {
    const [size, unit] = units.findLast(([first]) => value >= first) ?? units[0];
    return digits(value / size) + unit;
  });
}

export const text = orNone(String);
export const count = orNone((value) => Math.round(value).toLocaleString('en-US'));
export const rate = orNone((value) => value < 10 ? String(Number(value.toFixed(1))) : count(value));
export const short = scaled([[1, ''], [1e3, 'k'], [1e6, 'M'], [1e9, 'G']]);
export const bytes = scaled([[1, ' B'], [2 ** 10, ' KiB'], [2 ** 20, ' MiB'], [2 ** 30, ' GiB'], [2 ** 40, ' TiB']]);
export const nanos = scaled([[1, ' ns'], [1e3, ' µs'], [1e6, ' ms'], [1e9, ' s']]);
export const millis = scaled([[1, ' ms'], [1e3, ' s'], [60e3, ' min'], [3600e3, ' h'], [86400e3, ' d']]);
export const instant = orNone((ms) => new Date(ms).toISOString());
/** A double has about a quarter of a microsecond left at today's times, which is enough for whole ones. */
export const fineInstant = orNone((ns) => {
  const us = Math.round(ns / 1000);
  const ms = Math.floor(us / 1000);
  return instant(ms).replace('Z', String(us - ms * 1000).padStart(3, '0') + 'Z');
});
export const clock = orNone((ms) => instant(ms).slice(11, 19));
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/** Escapes the characters that are invisible, or reorder the text around them. */
export function printable(string) {
  return string.replace(/(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu,
    (character) => '\\u' + character.codePointAt(0).toString(16).padStart(4, '0'));
}

export const hexPairs = (body) => Array.from(body, (byte) => byte.toString(16).padStart(2, '0')).join(' ');

export function hexDump(body) {
  const lines = [];
  for (let offset = 0; offset < body.length; offset += 16) {
    const line = body.subarray(offset, offset + 16);
    const characters = Array.from(line, (byte) => byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.');
    lines.push(`${offset.toString(16).padStart(6, '0')}  ${hexPairs(line).padEnd(47)}  ${characters.join('')}`);
  }
  return lines.join('\n');
}

/**
 * Indents JSON or its start, or returns null for other text. It keeps the tokens: parsing would round integers of
 * 64 bits.
 */
export function indentJson(json, isCut = false) {
  try {
    JSON.parse(json);
  } catch {
    if (!isCut || !/^\s*(\[\s*[[{"\d-]|{\s*")/.test(json)) {
      return null;
    }
  }
  let depth = 0;
  const newLine = (change) => '\n' + '  '.repeat(Math.min(depth += change, 32));
  return json.replace(/"(?:[^"\\]|\\.)*"?|\[\s*]|{\s*}|[[\]{},:]|\s+/g, (token) => {
    switch (token) {
      case '{': case '[': return token + newLine(1);
      case '}': case ']': return newLine(-1) + token;
      case ',': return token + newLine(0);
      case ':': return ': ';
      default: return token.startsWith('"') ? token : token.replace(/\s/g, '');
    }
  });
}
