// ESLint must report the unknown name, and the type check the parameter without a type.
export function twice(number) {
  return number * unknown;
}
