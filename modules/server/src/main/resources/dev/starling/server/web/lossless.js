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

/** Returns `sum + after - before` for parsed integers. A missing one counts as 0. */
export function changed(sum, before, after) {
  const whole = (value) => BigInt(JSON.stringify(value ?? 0));
  return parse(String(whole(sum) + whole(after) - whole(before)));
}

/** Writes a number as a float, which Erlang and Java distinguish from an integer. */
export function float(number) {
  const text = String(number);
  return JSON.rawJSON(/^-?\d+$/.test(text) ? text + ".0" : text);
}
