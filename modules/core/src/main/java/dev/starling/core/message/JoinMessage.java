package dev.starling.core.message;

import dev.starling.core.api.Right;
import dev.starling.core.api.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages by which a node that starts learns the members from one of them. */
public sealed interface JoinMessage extends Message {
  /** The first {@link ProtocolNumber} with these messages. */
  int SINCE_PROTOCOL = 4;

  /** Maximum number of members in an answer. */
  int MAX_MEMBERS = 4_096;

  @Override
  default Lane lane() {
    return Lane.MEMBERS;
  }

  @Override
  default int sinceProtocol() {
    return SINCE_PROTOCOL;
  }

  /** Asks for the {@link Members}. */
  record Ask() implements JoinMessage {
    @Override
    public @Nullable Right right() {
      return null;
    }

    @Override
    public void check(MessageCheck check) {}
  }

  /**
   * The members that the sender knows to run, without leaves, itself and the receiver.
   *
   * @param leaves how many healthy leaves it knows
   */
  record Members(List<Member> members, long leaves) implements JoinMessage {
    public Members {
      members = List.copyOf(members);
    }

    @Override
    public Right right() {
      return Right.SEND;
    }

    @Override
    public void check(MessageCheck check) {
      check.range("the number of members", members.size(), 0, MAX_MEMBERS);
      for (Member member : members) {
        check.range("creation", member.creation(), 0, MessageCheck.MAX_CREATION);
        check.incarnation("incarnation", member.incarnation());
        check.stamp("birth", member.birth());
      }
    }
  }

  /**
   * One process in an answer.
   *
   * @param incarnation 0 for a BEAM node
   * @param birth its place in the join order; 0 if the sender knows neither that nor its role
   * @param role the role with which it was started
   */
  record Member(
      String node, long creation, long incarnation, boolean suspect, long birth, Role role) {
    public boolean isBeam() {
      return incarnation == 0;
    }

    /** Returns this member for a receiver that does not let it lead. */
    public Member asObserver() {
      return new Member(node, creation, incarnation, suspect, birth, Role.OBSERVER);
    }
  }
}
