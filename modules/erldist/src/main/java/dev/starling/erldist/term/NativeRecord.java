package dev.starling.erldist.term;

import java.util.List;

/**
 * A native record of OTP 29 and later, such as {@code #shop:item{count = 3}}. Do not send one to an
 * older node, which closes the connection.
 *
 * @param module the module that defines the record
 * @param exported whether other modules may access its fields
 * @param fields the names of the fields, in the order of their declaration
 * @param values one for each field
 */
public record NativeRecord(
    Atom module, Atom name, boolean exported, List<Atom> fields, List<Term> values)
    implements Term {
  /**
   * Copies the lists.
   *
   * @throws IllegalArgumentException if they differ in length
   */
  public NativeRecord {
    fields = List.copyOf(fields);
    values = List.copyOf(values);
    if (fields.size() != values.size()) {
      throw new IllegalArgumentException(
          "a record with " + fields.size() + " fields has " + values.size() + " values");
    }
  }

  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
