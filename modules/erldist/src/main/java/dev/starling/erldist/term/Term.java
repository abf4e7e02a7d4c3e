package dev.starling.erldist.term;

/**
 * A value of the Erlang language. Immutable.
 *
 * <p>{@code equals} has the semantics of Erlang's {@code =:=}: {@code 1} and {@code 1.0} differ, as
 * do {@code 0.0} and {@code -0.0} (as in OTP 27 and later). The order of map entries and the
 * internal storage of lists do not matter. The only exception are funs with an environment, which
 * are compared by their encoding; see {@link OpaqueFun}.
 *
 * <p>{@code toString} returns Erlang's syntax, truncated to a maximum length; see {@link
 * Terms#toErlang}.
 */
public sealed interface Term
    permits Atom,
        BinaryTerm,
        BitString,
        ExportFun,
        FloatTerm,
        ImproperList,
        IntegerTerm,
        ListTerm,
        MapTerm,
        NativeRecord,
        OpaqueFun,
        Pid,
        PortId,
        Reference,
        TupleTerm {}
