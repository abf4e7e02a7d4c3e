package dev.starling.erldist.node;

import dev.starling.erldist.term.ImproperList;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import org.jspecify.annotations.Nullable;

/** The caller of a {@code gen_server:call}. Can be kept to reply later, from any thread. */
public final class From {
  private static final int SHORT_ALIAS_WORDS = 3;

  private final String node;
  private final LocalProcess server;
  private final Pid pid;
  private final Term tag;

  From(String node, LocalProcess server, Pid pid, Term tag) {
    this.node = node;
    this.server = server;
    this.pid = pid;
    this.tag = tag;
  }

  /**
   * Returns the node from whose connection the call came. Unlike the pid, the caller cannot forge
   * it.
   */
  public String node() {
    return node;
  }

  /** Returns the pid of the caller, or of a process that waits on its behalf. */
  public Pid pid() {
    return pid;
  }

  /**
   * Sends the reply. It is dropped if the caller has stopped waiting or its node is disconnected.
   *
   * @return whether the reply was passed to a connection
   */
  public boolean reply(Term answer) {
    TupleTerm message = TupleTerm.of(tag, answer);
    Reference alias = alias(tag);
    return alias == null ? server.send(pid, message) : server.send(alias, message);
  }

  /** Returns whether the tag has an alias with more than three words, as since OTP 27. */
  boolean hasLongAlias() {
    Reference alias = alias(tag);
    return alias != null && alias.wordCount() > SHORT_ALIAS_WORDS;
  }

  /**
   * Extracts the alias from a tag, by the rules of {@code gen:reply/2}: {@code [alias | Ref]}, or
   * {@code [[alias | Ref] | Anything]}. The reply is then sent to the alias, which the caller
   * deactivates when it stops waiting.
   */
  private static @Nullable Reference alias(Term tag) {
    if (tag instanceof ImproperList list && list.elements().size() == 1) {
      Term head = list.elements().get(0);
      return isAlias(head) ? aliasOf(list.tail()) : innerAlias(head);
    }
    return tag instanceof ListTerm list && list.size() > 0 ? innerAlias(list.get(0)) : null;
  }

  private static @Nullable Reference innerAlias(Term head) {
    return head instanceof ImproperList inner
            && inner.elements().size() == 1
            && isAlias(inner.elements().get(0))
        ? aliasOf(inner.tail())
        : null;
  }

  private static boolean isAlias(Term term) {
    return term.equals(Atoms.ALIAS);
  }

  private static @Nullable Reference aliasOf(Term tail) {
    return tail instanceof Reference reference ? reference : null;
  }

  /** Parses {@code {Pid, Tag}}. Returns null if {@code from} has another form. */
  static @Nullable From read(String node, LocalProcess server, Term from) {
    return from instanceof TupleTerm pair && pair.arity() == 2 && pair.get(0) instanceof Pid pid
        ? new From(node, server, pid, pair.get(1))
        : null;
  }
}
