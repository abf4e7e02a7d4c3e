// JSON that keeps the digits of numbers: 45.0 stays 45.0, and integers may have any size. A number
// that JavaScript would write otherwise is a raw value, which JSON.stringify writes as it was.

export function parse(text) {
  return JSON.parse(text, (key, value, { source }) =>
    typeof value === "number" && String(value) !== source ? JSON.rawJSON(source) : value,
  );
}

/** Returns a parsed number for calculations, which may be rounded; NaN for any other value. */
export function numberOf(value) {
  return JSON.isRawJSON(value) ? Number(value.rawJSON) : typeof value === "number" ? value : NaN;
}

/** Returns whether a parsed value is a JSON object. */
export const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value) && !JSON.isRawJSON(value);

/** Returns all digits of a parsed number, without a fraction of zero. */
export const digits = (value) => JSON.stringify(value).replace(/\.0$/, "");

/** Reads the text of a number field as a float, unless that would round an integer. */
export const typed = (text) => (/^-?\d+$/.test(text) && !Number.isSafeInteger(Number(text)) ? JSON.rawJSON(String(BigInt(text))) : float(Number(text)));

/** Writes a number as a float, which Erlang and Java distinguish from an integer. */
function float(number) {
  const text = String(number);
  return JSON.rawJSON(/^-?\d+$/.test(text) ? text + ".0" : text);
}
