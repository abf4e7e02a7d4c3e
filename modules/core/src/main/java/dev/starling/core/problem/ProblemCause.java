package dev.starling.core.problem;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Problem.Kind;

/**
 * The catalogue of all that a node can report as a problem. {@code docs/reference/problems.md} is
 * generated from it, in this order. The file is long because it is only a table.
 *
 * <p>A constant has the nearest kind, its {@linkplain Problem#code code}, and its entry in the
 * manual. If the node gives a fixed advice, that stands before the entry, which quotes it as {@code
 * {Advice}}, or as {@code {advice}} within a sentence. Advice that depends on the case is worded
 * where it is reported. Entries are Markdown, with links from the repository's root.
 *
 * <p>Leaves send the {@link Kind} to their bases, so it gets no new constants. Give a new cause a
 * new code. Only the codes that equal their kind have several constants, for different subjects.
 */
public enum ProblemCause {
  DISK(
      Kind.DISK,
      "disk",
      "Check the disk, or the network to its volume",
      """
      **Subject: `data directory`.** The disk refuses data, for example because it is full, or an
      fsync has taken over 10 s.

      - **Data at risk?** Stored data stay, unless the disk itself is damaged. This node's own
        writes wait or are refused. It still serves reads and receives the changes of other nodes,
        but has those only in memory.
      - **What to do:** If the disk is full, free some space. {Advice}. Once the disk works, the
        node accepts writes again within ten seconds.
      - **If the message says that the directory "was replaced while it was in use":** The directory
        now has other data files than those that the node had opened. For example, someone has
        copied an older directory over it. If you still have the original directory, stop the node,
        and put that back. Otherwise move the copy's files away, and the node writes its shared data
        again; its pending messages are lost.
      - **If you want to use the copy:** Stop the node, delete the copy's folder `outbox`, or
        delivered and canceled messages are pending again, and start the node. Writes that only this
        node had since the copy are lost. Do not do that with a voter, which could then vote twice.
      - **If the disk is beyond repair:** Restart the node with an empty data directory. It gets the
        shared data from the others. The messages in its outbox are lost, and so are writes that no
        other node has received.
      - **Is an empty directory safe for a voter?** With `majorityOf`, it is safe for one voter at a
        time, while the other voters run and have a leader. The node returns as a new member, so it
        cannot vote twice, and the leader replaces the old voter. Wait until the node is ready
        before you do the same with another. If most voters lose their directories together, [the
        majority is lost](docs/guides/leadership.md#when-a-majority-is-lost).
      """),

  DISK_SET_ASIDE(
      Kind.DISK,
      "disk",
      """
      **Subject: `data that was set aside`.** The node has found a damaged or missing file, or
      values that it must not use. It keeps [what it could
      save](docs/operations/running.md#keep-shared-data-on-disk) in its data directory, in files
      such as `.damaged-N`, `.superseded-N` or `before-repair-N`.

      - **Data at risk?** Those writes are missing, unless other nodes have them.
      - **What to do:** Run `starling recover --data-dir DIRECTORY` to list the saved values, and
        check whether the swarm lacks any. Other nodes usually have them. Then restore nothing, and
        delete the saved files once the node accepts writes. That ends the problem, unless its text
        asks for a restart. If the node has only lost recent changes of other nodes, as after a
        power cut, it ends when they have sent them again.
      - **If values are missing:** Add `--restore` to [write them
        back](docs/operations/backups.md#restore-values-that-a-node-has-set-aside). **Keys that were
        removed since then return**, such as finished jobs, so remove those again. The command
        repeats no lost removal. A key that has another value keeps it, even an older one, unless
        you add `--overwrite`. To write only a few values, take them from `--json`.
      - **If a file is gone, and data are missing:** Restore a backup with `--keep-removals`.
        Without that option, all keys that were removed after the backup return.

      **Subject: `the end of the log`.** The last records of the journal were unreadable at the
      start.

      - **Data at risk?** The usual cause is a power cut, which loses no completed write with the
        default `--fsync always`. With `--fsync os`, or after a bad sector, the last writes are lost
        unless other nodes have them.
      - **What to do:** If there was no power cut, check the disk. The problem ends after two
        minutes.
      """),

  ACKS_NOT_DURABLE(
      Kind.DISK,
      "acks-not-durable",
      "start it with `durableAcks` (`--durable-acks`), too. If it has no data directory,"
          + " make it a leaf, or an observer in a swarm with voters",
      """
      **Subject: the voter.** This node was started with `--durable-acks`, and that voter confirms
      writes from memory. Without `--voters`, each ordinary member counts as a voter. An observer
      then counts only if such members are a majority.

      - **Data at risk?** A power cut can lose a write that a majority has confirmed.
      - **What to do:** {Advice}. Durable acks are the default of a node with [a data
        directory](docs/guides/shared-state.md#survive-a-power-cut) and the default `--fsync`.
      """),

  STATE_MEMORY(
      Kind.STATE,
      "state",
      "remove entries, or start the nodes with more `store-memory`; \"starling inspect\""
          + " lists the largest maps",
      """
      **Subject: `memory`.** Shared data take 90 % of `--store-memory`, or the changes of other
      nodes no longer fit.

      - **Data at risk?** Nothing is lost. The largest collection gets no new keys. At the limit,
        the node refuses all writes that need more memory. If the changes of others do not fit, it
        shows old data.
      - **What to do:** {Advice}. See [what fills the
        store](docs/operations/backups.md#see-what-fills-the-store), and [the memory for shared
        data](docs/reference/limits.md#memory-for-shared-data).
      """),

  STATE_WRITES(
      Kind.STATE,
      "state",
      """
      **Subject: `writes`.** A write has failed, and the program has not read that result.

      - **Data at risk?** That write may be missing. The text says why it failed.
      - **What to do:** Remove that cause, and let the program [check the
        result](docs/reference/errors.md#what-you-may-repeat) of its writes.
      """),

  STATE_COLLECTION(
      Kind.STATE,
      "state",
      "replace or remove it, or update this program",
      """
      **Subject: a collection.** A value does not fit the type with which this program has declared
      the collection.

      - **Data at risk?** The value stays stored, but this program cannot read it. Listings and
        listeners leave it out.
      - **What to do:** Find the entry. {Advice}. A replacement or removal counts for all nodes. If
        another version of the program has written the value, [change this program's
        type](docs/guides/shared-state.md#several-versions-of-a-program).
      """),

  STATE_NODE(
      Kind.STATE,
      "state",
      """
      **Subject: a node.** This node has refused values or messages of that node, for example
      because they are malformed or too large.

      - **Data at risk?** The refused values or messages are missing on this node.
      - **What to do:** The text names what was refused, and the remedy. Check the program and the
        version of that node.
      """),

  STATE_WRITERS(
      Kind.STATE,
      "state",
      "reuse names, or move the data to a new swarm with \"starling restore --values-only\", after"
          + " all writers have stopped and the outboxes are empty",
      """
      **Subject: `writers`.** [Very many node
      names](docs/reference/limits.md#writers-that-have-ended) have written shared data, and the
      swarm remembers each. Each recent restart also counts as a name.

      - **Data at risk?** No. But writes become slower, and in the end new nodes cannot join.
      - **What to do:** {Advice}. Make [the
        backup](docs/operations/backups.md#restore-without-history) only then, because it has no
        stored messages and no later writes.
      """),

  UNRETIRED_STARTS(
      Kind.STATE,
      "unretired-starts",
      "connect all listed members to this node for half an hour, and again after"
          + " `replica-retention`",
      """
      **Subject: `writers`.** The swarm still remembers more than 10,000 earlier starts of nodes,
      and more than 20 for each name. It can drop them only when all members have their changes.

      - **Data at risk?** No. These records cost memory and traffic.
      - **What to do:** {Advice}; see
        [why](docs/internals/protocols/overlay.md#when-nothing-can-be-retired). In a fleet, use
        restricted leaves, whose starts leave nothing behind.
      """),

  SWARM_CHANGED(
      Kind.SWARM,
      "swarm-changed",
      """
      **Subject: `data directory`.** The data directory of a leaf was last used under another swarm
      name. Other nodes [refuse such a start](docs/guides/start-and-stop.md#keep-swarms-apart).

      - **Data at risk?** No, the leaf holds its old data and stored messages back. Only a leaf
        without a name, which has already met a base without one, brings them into the new swarm.
      - **What to do:** If you have only renamed the swarm, do nothing. If the name is mistyped,
        correct it. Otherwise the leaf [moves by
        itself](docs/operations/fleet.md#move-a-vehicle-to-another-swarm).
      """),

  QUORUM(
      Kind.QUORUM,
      "quorum",
      """
      **Subject: `majority`.** This node reaches too few voters, too few of them have a disk that
      works, or an election does not end. On a leaf, it means that no base can be reached; a
      restricted leaf first has 10 s to change its base.

      - **Data at risk?** Local reads and writes go on, but new writes may exist only on this side.
        This node runs no jobs, and loses its locks and shards. Writes with `Ack.MAJORITY` fail, but
        are not undone.
      - **What to do:** Run `starling voters` to see who is missing, and [restore the
        majority](docs/guides/leadership.md#when-a-majority-is-lost). On a leaf, [check the way to
        its bases](docs/operations/fleet.md#when-a-vehicle-does-not-connect).
      - **Before `starling voters reset`:** Make sure that the missing voters have ended, and keep
        their data directories. A reset loses what only they have: confirmed writes can vanish,
        removed keys can return, and their locks can be granted again. Their changes return if you
        start such a voter again.
      - **If the node has `--join-only`, and has found no swarm:** Check discovery and the swarm
        name.
      - **If it has `--join-only`, and the voters refuse it:** Correct its cookie, swarm name,
        certificates or rights; the text names the cause. Do not reset the voters.

      **Subject: `lease-store`.** The lease store of `--leases` does not answer, or refuses the
      request.

      - **Data at risk?** No. This node cannot lead meanwhile. If no node reaches the store, jobs
        and locks pause.
      - **What to do:** Check the Kubernetes API, and the pod's [permission for the `Lease`
        object](docs/guides/discovery.md#keep-the-leaders-lease-in-kubernetes).
      - **If the node has `--join-only`, and the `Lease` does not exist:** Check `--lease-name`. For
        a new swarm, start one node without `--join-only`.
      """),

  QUORUM_SETTINGS(
      Kind.QUORUM,
      "quorum",
      "unless a deployment is changing that setting, give all nodes the same",
      """
      **Subject: `settings`.** Nodes have different settings for the election.

      - **Data at risk?** Not directly. But the guarantee of one leader holds only if the nodes
        agree on how to elect.
      - **What to do:** The text names the [setting](docs/guides/leadership.md#which-setting-fits).
        {Advice}.
      """),

  TOO_FEW_VOTERS(
      Kind.QUORUM,
      "too-few-voters",
      """
      **Subject: `voters`.** The swarm has had fewer voters than it wants for two minutes, or no
      more than half of them for 30 s. Voters have left, and no other node could take their place.

      - **Data at risk?** Yes. Confirmed writes are kept on fewer nodes, perhaps on one. If that one
        is lost, a reset of the voters cannot bring them back.
      - **What to do:** Start more nodes. If the smaller swarm is intended, [lower the number of
        voters](docs/guides/leadership.md#voters).
      """),

  COMMANDER_UNREACHABLE(
      Kind.QUORUM,
      "commander-unreachable",
      "check that discovery finds it, that its name resolves, and the cookie",
      """
      **Subject: `lease-store`.** This node cannot reach the leader that the lease store names.

      - **Data at risk?** It gets no locks, and is not ready. If it reaches no other node either,
        its writes stay on this node meanwhile.
      - **What to do:** [Run the doctor](docs/operations/running.md#troubleshooting) with the
        leader's name. {Advice}.
      """),

  COMMANDER_RELAYED(
      Kind.QUORUM,
      "commander-relayed",
      """
      **Subject: `commander`.** This node hears of the leader only through other nodes, and cannot
      connect to it.

      - **Data at risk?** No. It gets no locks or shards.
      - **What to do:** Open the way to the leader. If the leader is behind NAT, [make it a
        leaf](docs/guides/fleet-programs.md#if-a-vehicle-leads). If this node is a leaf, list each node
        that may lead among its bases.
      """),

  JOBS_NEED_QUORUM(
      Kind.QUORUM,
      "jobs-need-quorum",
      """
      **Subject: `jobs`.** This node has jobs, but [no quorum is
      chosen](docs/reference/errors.md#calls-that-a-setting-refuses).

      - **Data at risk?** No. The jobs do not run.
      - **What to do:** Set `--voters 3`, or `--quorum-size 1` if two leaders do no harm.
      """),

  COMMANDER_LACKS_JOB(
      Kind.QUORUM,
      "commander-lacks-job",
      "Start it with `swarm.singleton`, or give nodes without it the role `observer`",
      """
      **Subject: `jobs`, or in Spring the name of the job.** This node has a job that the leader
      does not have. In Spring, it can also mean that the lock of the job's
      [deputy](docs/guides/spring-boot.md#several-services-in-one-swarm) cannot be taken.

      - **Data at risk?** No. The job runs nowhere.
      - **What to do:** {Advice}. See [jobs that only some instances
        have](docs/guides/leadership.md#when-not-every-instance-has-the-job). For a deputy's lock,
        remove the cause that the text names.
      """),

  TASK_FAILING(
      Kind.PROCESS,
      "task-failing",
      """
      **Subject: the name or class of a job, or the group of shards.** The task keeps throwing, and
      the node restarts it. A leader [lets another node
      try](docs/guides/leadership.md#when-the-job-cannot-run). Shards move only if [the tasks of
      all this node's shards fail](docs/guides/spreading-work.md#when-a-task-or-a-node-cannot-work).

      - **Data at risk?** No, but its work is not done.
      - **What to do:** Find the exception in the log, and fix its cause. If the subject is
        `GROUP on NODE`, read the log of that BEAM node.
      """),

  TASK_STUCK(
      Kind.PROCESS,
      "task-stuck",
      "the log shows where it is. Give its blocking calls a time limit, or pass their"
          + " sockets to `closeAtEnd`",
      """
      **Subject: the name or class of a job, or the group of shards.** The task has not returned 10
      s after the end of its term. If this node gets the same shard again, it reports the problem
      after only 1 s.

      - **Data at risk?** It can overlap with the next one, and write where no
        [fence](docs/guides/leadership.md#check-the-token) refuses it.
      - **What to do:** Let the task check `term.isCurrent()`. If it blocks, {advice}. If it never
        returns, restart the process.
      """),

  SHARDS(
      Kind.SHARDS,
      "shards",
      """
      **Subject: the group.** This node gets no shards of the group. For example, other nodes use
      another number of shards, or the leader has no room for another participant.

      - **Data at risk?** No. The other nodes of the group, if there are any, own its shards.
      - **What to do:** If a deployment is changing the number, let it finish. Otherwise give all
        nodes the same number, or [use fewer groups](docs/guides/spreading-work.md#limits-of-shards). The
        text names any other cause, such as a missing right `write`, or a quorum that is not chosen.
      """),

  LEASE_LOST(
      Kind.STATE,
      "lease-lost",
      """
      **Subject: `locks` or `shards`.** This node has lost locks or shards. It could not renew them,
      its clock has jumped, or a lock was freed by force. A lock that reaches its maximum time, as
      with `atMost` or over HTTP, does not count.

      - **Data at risk?** The work may have been cut short, or have overlapped with that of the next
        holder.
      - **What to do:** Check whether the process was paused, and its link to the leader. Choose a
        [lease time](docs/guides/leadership.md#the-lease-time) above its longest pause.
      """),

  WRITES_NOT_HANDED_OVER(
      Kind.STATE,
      "writes-not-handed-over",
      "Check whether this node was paused, its disk, and its links to the voters",
      """
      **Subject: the lock, the shard, or `the command` for the leader's job.** The holder's lease
      ended before a majority had its writes.

      - **Data at risk?** Yes. Those writes [may be lost](docs/guides/locks.md#guard-your-writes),
        or may still take effect.
      - **What to do:** Look at the values that the holder has written. {Advice}.
      """),

  GRANT_WAITS_FOR_DATA(
      Kind.STATE,
      "grant-waits-for-data",
      """
      **Subject: `grants`.** A lock, a shard or the leader's job has waited for [shared
      data](docs/guides/locks.md#locks-and-shared-data) to arrive or to be confirmed, for twice the
      lease time (10 s).

      - **Data at risk?** Not yet. The wait keeps the next holder from reading old values. But a
        released lock is freed after 12 lease times (60 s) even if no majority has its holder's
        writes, which may then be lost.
      - **What to do:** Check the links to the voters, and their problems with disks or memory. Take
        locks that protect no shared data `withoutSharedData()`.
      """),

  VOTERS_WAIT_FOR_DATA(
      Kind.STATE,
      "voters-wait-for-data",
      "Check its disk, its memory for shared data and its links, or start a further node as"
          + " a spare",
      """
      **Subject: the node that lags.** The leader confirms writes from its disk, and a [change of
      the voters](docs/guides/shared-state.md#when-the-voters-change) has waited for twice the
      lease time (10 s). The disk of that node may lack confirmed writes.

      - **Data at risk?** No. The wait protects those writes.
      - **What to do:** The cause is on that node. {Advice}.
      """),

  LOCK_TABLE_NEARLY_FULL(
      Kind.STATE,
      "lock-table-nearly-full",
      "take fewer at once, or shorten their minimum holding times",
      """
      **Subject: `locks`.** On the leader, 80 % of the [room for
      locks](docs/guides/locks.md#how-many-locks-fit) is taken. The problem ends below 70 %.

      - **Data at risk?** No. When the table is full, requests for locks fail.
      - **What to do:** List the locks with `starling locks`. {Advice} (`atLeast`) or their names. A
        swarm with voters has 40 times as much room as one without.
      """),

  DISCOVERY(
      Kind.DISCOVERY,
      "discovery",
      """
      **Subject: the strategy.** The last attempt of that strategy has failed.

      - **Data at risk?** No. Existing connections stay, but new nodes may not be found.
      - **What to do:** Check the source that the text names, such as DNS or the Kubernetes API.
      """),

  PEER(
      Kind.PEER,
      "peer",
      """
      **Subject: a node.** A member, or a node of `--hosts`, cannot be connected, and is not known
      to be a leaf. A node that has left cleanly counts after two minutes. A BEAM node that has gone
      counts only while `--hosts` or discovery names it.

      - **Data at risk?** Writes that only that node has are missing until it returns. Messages for
        it can expire.
      - **What to do:** Start the node, or [run the
        doctor](docs/operations/running.md#troubleshooting). If it is gone for good, run
        `starling forget NODE`, and remove it from `--hosts` if it is listed there. The problem also
        ends when another node has replaced it and discovery no longer reports it. Until the node is
        forgotten, it returns whenever fewer nodes are live than before, as after scaling down.

      **Subject: an address.** This leaf reaches no base at that address of `--bases`.

      - **Data at risk?** If it has no other base, its writes and messages stay on the leaf
        meanwhile.
      - **What to do:** [Check the way to the
        base](docs/operations/fleet.md#when-a-vehicle-does-not-connect), or remove the address.
      """),

  PEER_MEMBERS(
      Kind.PEER,
      "peer",
      "divide the nodes into several swarms",
      """
      **Subject: `members`.** A node was refused, because the list of members is
      [full](docs/reference/limits.md#members-and-leaves).

      - **Data at risk?** The refused node shares no data with this one, and may follow another
        leader.
      - **What to do:** {Advice}.
      """),

  PEER_TWIN(
      Kind.PEER,
      "peer",
      "stop one of them, or give it another `--name`",
      """
      **Subject: this node, or `twin of` a node.** Two running processes have one name, and the
      younger is refused. If they are leaves at different bases, both keep running, and are [only
      reported](docs/internals/protocols/health.md#two-processes-with-one-name).

      - **Data at risk?** A refused process is not ready, and refuses writes. What it wrote before
        is kept. If both keep running, a message for that name goes to either.
      - **What to do:** {Advice}.
      """),

  CANDIDATE(
      Kind.CANDIDATE,
      "candidate",
      """
      **Subject: a node.** A node that discovery has reported cannot be connected, or a node tries
      to connect and is rejected, for example because of its cookie.

      - **Data at risk?** No, but the two nodes share nothing.
      - **What to do:** [Run the doctor](docs/operations/running.md#troubleshooting) with that
        node's name. If it belongs to another swarm, keep it out of this one's discovery.

      **Subject: `network`.** This node is alone, and Tailscale shows why it may reach no other.

      - **Data at risk?** Its writes stay on this node meanwhile.
      - **What to do:** Fix what the text names in the host's
        [Tailscale](docs/guides/discovery.md#tailscale).
      """),

  SILENT(
      Kind.CANDIDATE,
      "silent",
      "it may be suspended, or lack processor time",
      """
      **Subject: the node.** That node has connected, has sent nothing for `down-after`, and was
      disconnected.

      - **Data at risk?** No.
      - **What to do:** Check its process: {advice}.
      """),

  SWARM(
      Kind.SWARM,
      "swarm",
      "if they should be one swarm, give both the same swarm name",
      """
      **Subject: the node.** That node has another swarm name, so the two stay apart.

      - **Data at risk?** No, but the two nodes share nothing.
      - **What to do:** {Advice}. See [Keep swarms
        apart](docs/guides/start-and-stop.md#keep-swarms-apart).
      """),

  TOO_OLD(
      Kind.PEER,
      "too-old",
      "upgrade the swarm to 0.10 first, or stop all nodes and start them with the new" + " release",
      """
      **Subject: the node.** That node runs a release that is too old for this one, which refuses
      it. The text names its commit. A node that starts among such nodes stays unready, so that a
      rollout stops, unless it meets a running swarm of its own release, or the new nodes outnumber
      the old.

      - **Data at risk?** The two exchange nothing. The refused node keeps running, and can lead a
        swarm of its own.
      - **What to do:** Go back to the earlier build. Then {advice}. See [the
        steps](docs/operations/upgrades.md#upgrade-a-running-swarm).
      """),

  STALLS(
      Kind.PEER,
      "stalls",
      "lower the MTU of the network interface on both hosts to that size",
      """
      **Subject: the node.** Three new connections to that node fell silent within seconds. The path
      probably [drops large
      packets](docs/internals/protocols/health.md#paths-that-drop-large-packets).

      - **Data at risk?** Shared data arrive late, and messages can expire.
      - **What to do:** Run `starling doctor NODE`, which names a size that passes. {Advice}.
      """),

  LINK_OVERLOADED(
      Kind.PEER,
      "link-overloaded",
      "unless this is a transfer that will end, send less, or give messages a lifetime",
      """
      **Subject: the node.** For 30 s or longer, this node has offered more than the link carries.
      Both stay connected, and this one stays ready.

      - **Data at risk?** Shared data and all but critical messages arrive late. Messages can
        expire.
      - **What to do:** {Advice}. See [how to send](docs/guides/slow-links.md#choose-how-to-send).
      """),

  CHANNEL_CROWDED(
      Kind.PEER,
      "channel-crowded",
      "start the vehicles with `--leaf`, or raise `ping-interval`, `suspect-after` and"
          + " `down-after`",
      """
      **Subject: `channel`.** Too many nodes share a slow channel, so they [ping less
      often](docs/internals/protocols/health.md#a-crowded-channel).

      - **Data at risk?** No. Failures are noticed later.
      - **What to do:** {Advice}.
      """),

  CERTIFICATE(
      Kind.CERTIFICATE,
      "certificate",
      """
      **Subject: `certificate of this node`.** This node's certificate expires within 14 days, or a
      fifth of its lifetime if that is shorter. Or its dates do not fit the clock.

      - **Data at risk?** No. After the expiry, the node keeps its connections, but can make no new
        ones.
      - **What to do:** [Renew the certificate](docs/operations/tls.md#renew-certificates), or set
        the clock.

      **Subject: `authority of this node`.** An intermediate or root authority above this node's
      certificate expires within 14 days, or a fifth of its lifetime if that is shorter. The text
      names it. An authority that a tool [rotates on
      schedule](docs/operations/tls.md#renew-certificates) is not reported.

      - **Data at risk?** No. Other nodes may refuse this one after that date.
      - **What to do:** Renew that certificate, or [change the
        authority](docs/operations/tls.md#change-the-authority).
      """),

  UNUSABLE_CERTIFICATE(
      Kind.CERTIFICATE,
      "unusable-certificate",
      "correct that before this node restarts",
      """
      **Subject: `TLS between nodes` or `HTTPS`.** The certificate files have changed, and cannot be
      used.

      - **Data at risk?** No. The node keeps the previous ones, but could not start again.
      - **What to do:** The text says what is wrong. {Advice}.
      """),

  LOCKED_OUT(
      Kind.CERTIFICATE,
      "locked-out",
      """
      **Subject: the name in the certificate.** That node tries to connect in vain. Its certificate
      or an intermediate authority is expired or not valid yet, or its authority was withdrawn since
      it last connected.

      - **Data at risk?** Its writes and messages stay on that node meanwhile, and messages can
        expire.
      - **What to do:** [Renew its certificate](docs/operations/tls.md#renew-certificates), check
        the clocks, or trust that authority again.
      """),

  /**
   * Its kind fires no alert. A connection outlasts new files, so after a correct change of the
   * authority all nodes that have not connected since look like one that was missed.
   */
  AUTHORITY_WITHDRAWN(
      Kind.CANDIDATE,
      "authority-withdrawn",
      "Replace them, or trust that authority again",
      """
      **Subject: the node.** That node has last connected with a certificate whose authority is [no
      longer trusted](docs/operations/tls.md#change-the-authority).

      - **Data at risk?** No. It is locked out at its next connection.
      - **What to do:** Look at its certificate files. {Advice}. The problem ends when it connects
        with a new certificate, or the old one is revoked. It also ends when an ordinary node
        disconnects, or the certificate of an absent leaf expires.
      """),

  REVOKED(
      Kind.CANDIDATE,
      "revoked",
      """
      **Subject: the name in the certificate.** A node tries to connect with a [revoked
      certificate](docs/operations/tls.md#revoke-a-certificate), and is refused.

      - **Data at risk?** No.
      - **What to do:** If the node is yours, give it a new certificate. Otherwise somebody still
        uses the revoked key.
      """),

  PLAIN(
      Kind.PLAIN,
      "plain",
      "give it a certificate, or see the log of both nodes",
      """
      **Subject: the node.** That node is connected without TLS, which `--tls-mode prefer` allows.

      - **Data at risk?** Its traffic can be read and changed on the network.
      - **What to do:** To bring that node to TLS, {advice}. Then [finish the change to
        TLS](docs/operations/tls.md#change-a-running-swarm-to-tls).
      """),

  UNUSABLE_FILE(
      Kind.RIGHTS,
      "unusable-file",
      "correct that before this node restarts",
      """
      **Subject: `rights`, `cookie`, `tokens` or `read tokens`.** That file is [missing, wrong or
      incomplete](docs/operations/security.md#change-secrets-and-rights-without-downtime).

      - **Data at risk?** No. The node keeps the previous content, so your change is not in effect.
      - **What to do:** The text says what is wrong. {Advice}.
      """),

  RIGHTS(
      Kind.RIGHTS,
      "rights",
      "grant it, or stop what needs it there",
      """
      **Subject: the node.** That node tries something for which it lacks the
      [right](docs/operations/security.md#rights-of-nodes).

      - **Data at risk?** Its writes, messages or calls are refused here. A Starling node other than
        a restricted leaf keeps its refused writes, and they all take effect if you grant the right.
      - **What to do:** The text names the right. {Advice}. To discard that node's writes, first let
        its outbox drain, and restart it with an empty data directory.
      """),

  REFUSED(
      Kind.RIGHTS,
      "refused",
      """
      **Subject: the other node.** The rights of one of the two nodes [keep the other
      out](docs/operations/security.md#restricted-leaves). Both report it. If the name is suspended,
      the refusing node reports `suspended` instead.

      - **Data at risk?** The two exchange nothing meanwhile.
      - **What to do:** Correct the line of the rights that the text names, on the side that it
        names. If the text says so, restart the node as a restricted leaf.
      """),

  /** An operator wants this refusal, so its kind is one that fires no alert. */
  SUSPENDED(
      Kind.CANDIDATE,
      "suspended",
      """
      **Subject: the node.** That node tries to connect, but a line of the rights [refuses its
      name](docs/operations/security.md#suspend-a-node).

      - **Data at risk?** Its writes and messages stay on that node meanwhile.
      - **What to do:** To admit it again, remove that line.
      """),

  CRITICAL_LOST(
      Kind.PEER,
      "critical-lost",
      """
      **Subject: the node, or `unknown nodes`.** A [critical message for it was given
      up](docs/guides/messages.md#when-a-critical-message-is-lost). The text says whether it
      expired or was rejected, and why.

      - **Data at risk?** Yes. A rejected message has not arrived, and an expired one may not have.
      - **What to do:** Remove the cause that the text names, such as a wrong name, a broken link or
        a missing handler. Then send again what is still needed. Send what must outlast long outages
        through the [outbox](docs/guides/outbox.md).
      """),

  CRITICAL_ABANDONED(
      Kind.PEER,
      "critical-abandoned",
      """
      **Subject: the node.** This node stops with critical messages for a subscriber that is down or
      does not confirm them, or for a BEAM node without `swarm_comms`.

      - **Data at risk?** Yes. Those messages may be lost.
      - **What to do:** Send again what is still needed. Use the [outbox](docs/guides/outbox.md) for
        messages that must outlast their sender.
      """),

  HANDLER_FAILED(
      Kind.PROCESS,
      "handler-failed",
      "A message comes again only if it is sent through the outbox, and this node has"
          + " `redeliverOnFailure` (`redeliver-on-failure`)",
      """
      **Subject: the sender.** A handler has thrown an exception for a critical message.

      - **Data at risk?** Yes. The message counts as delivered, and does not come again.
      - **What to do:** Find the exception in the log, and fix the handler. {Advice}. See [When a
        handler fails](docs/guides/outbox.md#when-a-handler-fails).
      """),

  HANDLER_STALLED(
      Kind.PROCESS,
      "handler-stalled",
      """
      **Subject: `messages`.** A handler has not returned for 30 s. Or critical messages have waited
      that long, because no handler is registered.

      - **Data at risk?** The waiting messages can expire or be dropped.
      - **What to do:** Register a handler, or find out from a thread dump where it blocks.
      """),

  SENDER_FLOODS(
      Kind.PROCESS,
      "sender-floods",
      "check that sender, or make the program faster",
      """
      **Subject: the sender.** That node sends faster than this program handles its messages. 100 of
      its messages or publications wait, and the oldest has waited 5 s, or they overflow the queue.
      A backlog from its outbox does not count.

      - **Data at risk?** Its messages are late, and are lost if the queue overflows.
      - **What to do:** {Advice}.
      """),

  INBOX_STALLED(
      Kind.PROCESS,
      "inbox-stalled",
      """
      **Subject: `inbox`.** A critical message has waited 30 s for a client to delete it from the
      [inbox](docs/reference/http.md#inbox).

      - **Data at risk?** The waiting messages can expire.
      - **What to do:** If the client is working off a backlog, do nothing. Otherwise start it, and
        let it delete each message that it has handled. If no program is to read the messages, start
        the node with `--inbox=false`.
      """),

  LISTENER_MISSING(
      Kind.PEER,
      "listener-missing",
      "start that process",
      """
      **Subject: a BEAM node.** Critical or stored messages wait, because no process on that node is
      registered as `swarm_comms`.

      - **Data at risk?** The waiting messages can expire.
      - **What to do:** {Advice}.
      """),

  INCARNATION_OUTDATED(
      Kind.PEER,
      "incarnation-outdated",
      "upgrade it, and grant \"write\" there to this node and the relay, or restart it with"
          + " the right time",
      """
      **Subject: the node.** That node has [restarted behind a relay with an earlier
      clock](docs/internals/protocols/relays.md#a-restart-with-an-earlier-clock), and no critical
      message passes.

      - **Data at risk?** The waiting messages can expire.
      - **What to do:** {Advice}.
      """),

  OUTBOX_FULL(
      Kind.DISK,
      "outbox-full",
      """
      **Subject: the folder of the outbox.** The outbox has refused a message, because it [is
      full](docs/guides/outbox.md#when-it-is-full) or cannot write.

      - **Data at risk?** The program got an exception. If its reason is `UNCERTAIN`, the message
        may still arrive, so [a repeat can deliver it
        twice](docs/reference/errors.md#what-you-may-repeat). Otherwise, the refused message is not
        sent. Accepted messages stay.
      - **What to do:** Bring back the receiver that has the backlog, or cancel the messages that it
        no longer needs. Otherwise free disk space, or raise `--outbox-limit`. If the number of
        messages is at its limit, give the node more heap. If the outbox cannot write, see
        [`outbox-disk`](#outbox-disk).
      """),

  OUTBOX_DISK(
      Kind.DISK,
      "outbox-disk",
      """
      **Subject: the folder of the outbox, `data directory`, or `outbox`.** The outbox cannot write,
      or its disk has not answered for 10 s. The subject `outbox` means that an unexpected error has
      stopped some of its work.

      - **Data at risk?** Accepted messages stay on the disk, but can expire while they wait. New
        ones wait or are refused.
      - **What to do:** Free some space, or repair the disk or the network to its volume. If the
        text says so, restart the node.
      """),

  OUTBOX_DAMAGED(
      Kind.DISK,
      "outbox-damaged",
      """
      **Subject: the folder of the outbox.** Files of the outbox are damaged or missing.

      - **Data at risk?** Yes. Messages or their outcomes may be lost.
      - **What to do:** [Find out which](docs/guides/outbox.md#when-the-disk-is-damaged), send them
        again from your own records, and check the disk.

      **Subject: `the end of the outbox's log`.** The last records were unreadable at the start.

      - **Data at risk?** Not after a power cut, which is the usual cause. After a bad sector, the
        latest messages may be lost.
      - **What to do:** If there was no power cut, check the disk, and look for lost messages with
        `starling recover`. The problem ends after two minutes.
      """),

  OUTBOX_EXPIRED(
      Kind.PEER,
      "outbox-expired",
      "list the outbox by the outcome \"expired\", and send again what is still needed,"
          + " with a new idempotency key if it had one",
      """
      **Subject: the node, or `other receivers`.** Stored messages for it have
      [expired](docs/guides/outbox.md#when-a-message-expires) without a confirmation.

      - **Data at risk?** Yes. They may not have arrived.
      - **What to do:** {Advice}. The command is `starling outbox list --outcome expired`. Its list
        has no bodies, so take them from your own records.
      """),

  OUTBOX_NAME(
      Kind.PEER,
      "outbox-name",
      "if you meant that node, send them again",
      """
      **Subject: the node.** Stored messages wait for an unknown node whose [name is nearly that of
      a member](docs/guides/outbox.md#misspelled-receivers).

      - **Data at risk?** They wait until they expire.
      - **What to do:** The text names the member. {Advice}. [Cancel them last](#the-outbox).
      """),

  OUTBOX_NO_MATCH(
      Kind.PEER,
      "outbox-no-match",
      "start an ordinary node that matches, or send them to another receiver",
      """
      **Subject: the pattern.** For 30 s, stored messages have waited for a
      [pattern](docs/guides/outbox.md#send-to-any-base). Other nodes are in reach, but no ordinary
      node among them matches the pattern.

      - **Data at risk?** They wait until they expire.
      - **What to do:** {Advice}. [Cancel them last](#the-outbox).
      """),

  OUTBOX_BASE_ABSENT(
      Kind.PEER,
      "outbox-base-absent",
      "bring it back under this name, or send them to another node, or to a pattern such as"
          + " `base@*`",
      """
      **Subject: the node.** For 30 s, stored messages of a leaf have waited for an absent node that
      is not known to be a leaf, while [another base
      works](docs/guides/fleet-bases.md#use-several-bases).

      - **Data at risk?** They wait until they expire, because no other node takes them.
      - **What to do:** The text names the absent node. To deliver the messages, {advice}. [Cancel
        them last](#the-outbox).
      """),

  OUTBOX_STALLED(
      Kind.PEER,
      "outbox-stalled",
      """
      **Subject: the node or the pattern.** The receiver has [confirmed no stored
      message](docs/guides/outbox.md#when-a-receiver-confirms-nothing) in five minutes of contact,
      or this node has lost the right to send.

      - **Data at risk?** The messages wait until they expire.
      - **What to do:** Check that the receiver has a handler that returns, and that the rights let
        this node send. If a message makes the receiver restart, save its body with
        `starling outbox show ID --bodies`, and cancel it.
      """),

  OUTBOX_BLOCKED(
      Kind.PEER,
      "outbox-blocked",
      """
      **Subject: the node.** The program of that node [keeps
      failing](docs/guides/outbox.md#when-a-handler-fails) on a stored message of this node. Or a
      client of its inbox keeps reading the message, and does not delete it.

      - **Data at risk?** Later messages wait behind that one, and can expire.
      - **What to do:** Fix the cause on the receiver. To skip the message instead, save its body
        with `starling outbox show ID --bodies`, and run `starling outbox cancel ID`.
      """),

  HANDLER_RETRYING(
      Kind.PROCESS,
      "handler-retrying",
      "remove the cause, or cancel the message on its sender, which erases it",
      """
      **Subject: the sender.** A handler of this node [keeps
      throwing](docs/guides/outbox.md#when-a-handler-fails) for a stored message, whose id is in the
      text.

      - **Data at risk?** The sender's later messages wait behind that one, and can expire.
      - **What to do:** {Advice}. [Save its body](#outbox-blocked) first.
      """),

  OUTBOX_CLOCK(
      Kind.CLOCK,
      "outbox-clock",
      "set the clock, let a node with the right time connect, or cancel them, which erases"
          + " them",
      """
      **Subject: a receiver.** Stored messages are
      [held](docs/internals/protocols/time.md#the-time-for-which-a-sender-was-off) until this node
      learns the date, because its clock has gone backwards during a restart.

      - **Data at risk?** The messages wait. Once the node knows the date, those that have outlived
        their lifetime expire.
      - **What to do:** To end the wait of the messages, {advice}.
      """),

  OUTBOX_AGE_UNKNOWN(
      Kind.CLOCK,
      "outbox-age-unknown",
      "check the clocks of both nodes",
      """
      **Subject: a receiver.** Stored messages are sent although their [age is
      unknown](docs/guides/outbox.md#lifetimes-and-clocks).

      - **Data at risk?** Nothing is lost, but they may arrive after the end of their lifetime.
      - **What to do:** {Advice}.
      """),

  TIMERS_LATE(
      Kind.PROCESS,
      "timers-late",
      "give the process more CPU or heap, or raise `suspect-after`",
      """
      **Subject: `event loop`.** The node [cannot keep its
      timers](docs/internals/protocols/health.md#a-node-that-cannot-keep-its-timers), and leaves new
      work to others.

      - **Data at risk?** No. But it may lose its leadership, locks and shards.
      - **What to do:** {Advice}.
      """),

  BUSY(
      Kind.PROCESS,
      "busy",
      "This ends when all are connected; more CPU shortens it",
      """
      **Subject: `handshakes`.** For half a minute, more nodes have tried to connect with TLS than
      this one [can admit](docs/internals/protocols/distribution.md#a-crowd-of-callers).

      - **Data at risk?** No. Those that it turns away try again.
      - **What to do:** Wait. {Advice}.
      """),

  PROCESS_LOOP(
      Kind.PROCESS,
      "process",
      "the log has the error; restart the node if this goes on",
      """
      **Subject: `event loop`.** A part of the node's own work has failed, and is done again later.

      - **Data at risk?** Usually not.
      - **What to do:** {Advice}.
      """),

  PROCESS_ERLANG(
      Kind.PROCESS,
      "process",
      "find the node that ends it, or the error, in the log",
      """
      **Subject: an Erlang process of this node.** One of the processes with which the node answers
      BEAM nodes has ended three times, and was restarted.

      - **Data at risk?** Requests that were waiting for it may be lost.
      - **What to do:** {Advice}.
      """),

  CLOCK(
      Kind.CLOCK,
      "clock",
      "set the clock that is wrong, or run NTP there",
      """
      **Subject: `wall clock`.** This node's clock is unset, or over a minute from the [time of the
      swarm](docs/internals/protocols/time.md).

      - **Data at risk?** Not if this node's clock is the wrong one, because the node uses the time
        of the swarm instead. If the time of the swarm has jumped ahead, [stored messages can expire
        early](docs/internals/protocols/time.md#what-clocks-cannot-tell).
      - **What to do:** {Advice}. If all leaves report this, check the clock of their base.
      """),

  CLOCKS_DIFFER(
      Kind.CLOCK,
      "clocks-differ",
      "compare these clocks, and set the wrong one",
      """
      **Subject: `other clocks`.** The named clocks are over a minute from this one, and no other
      clock shows which is right.

      - **Data at risk?** Of two concurrent writes, the earlier one can win.
      - **What to do:** {Advice}.
      """),

  NO_ROOM(
      Kind.PEER,
      "no-room",
      """
      **Subject: `leaves` on a base, or the base on a leaf.** The base [is
      full](docs/reference/limits.md#members-and-leaves), and refuses further leaves.

      - **Data at risk?** The writes and messages of a refused leaf wait on that leaf.
      - **What to do:** Give the base what the text names, such as more heap or open files. At the
        highest limit, divide the fleet into several swarms.
      """),

  IDLE_LIMIT(
      Kind.PEER,
      "idle-limit",
      """
      **Subject: a base.** A proxy or router ends this leaf's connection between any two pings.

      - **Data at risk?** No. Each new connection costs mobile data.
      - **What to do:** Lower `--ping-interval` below its idle timeout, or raise that timeout.
      """),

  LEAF_CERTIFICATE(
      Kind.CERTIFICATE,
      "leaf-certificate",
      "renew it before, or this leaf cannot connect any more. A new one is seen here when"
          + " the leaf connects again",
      """
      **Subject: a leaf.** The certificate with which that leaf last connected, or an intermediate
      authority in its chain, expires soon. The warning begins 14 days before the expiry, or 60 days
      on a base with a register. For a short-lived certificate, it begins when a fifth of the
      lifetime is left. If a base with a register has more than 63 such leaves, a problem with the
      subject `map NAME` counts all.

      - **Data at risk?** No. After the expiry, the leaf cannot connect.
      - **What to do:** The text says when [the
        certificate](docs/operations/vehicles.md#renew-a-certificate) expires. {Advice}. That ends
        the problem. It also ends when you revoke the old one, or 14 days after the expiry.
      """),

  CERTIFICATE_BINDS_NO_NAME(
      Kind.RIGHTS,
      "certificate-binds-no-name",
      """
      **Subject: a refused leaf, or `restricted leaves`.** A restricted leaf has a certificate with
      which it [could start as another vehicle](docs/operations/tls.md#use-your-own-authority). A
      base that requires TLS refuses it. With `--tls-mode prefer`, the base admits such leaves, and
      names them in one problem.

      - **Data at risk?** An admitted vehicle could read and change the data of another. A refused
        one keeps its data.
      - **What to do:** Give each its own certificate, with the whole node name as the common name,
        and revoke the old ones.
      """),

  RESTRICTED_WITHOUT_TLS(
      Kind.RIGHTS,
      "restricted-without-tls",
      "require TLS, with a certificate for each leaf",
      """
      **Subject: `rights`.** Some leaves are restricted, but this node only prefers TLS, or listens
      on loopback without it.

      - **Data at risk?** Each leaf could take the name of a base, and so get all its rights.
      - **What to do:** {Advice}. See [Certificates for a
        fleet](docs/operations/tls.md#certificates-for-a-fleet).
      """),

  UNLISTED_READ(
      Kind.RIGHTS,
      "unlisted-read",
      "give each node a line, and remove \"unlisted allow\"",
      """
      **Subject: `rights`.** Some leaves are restricted, but the rights say `unlisted allow`.

      - **Data at risk?** A node whose name has no line can read all shared data.
      - **What to do:** {Advice}.
      """),

  SERVED_ELSEWHERE(
      Kind.RIGHTS,
      "served-elsewhere",
      "give all ordinary nodes the same rights",
      """
      **Subject: a leaf.** The rights of this node
      [suspend](docs/operations/security.md#suspend-a-node) that leaf, but another base has served
      it for 30 s.

      - **Data at risk?** The leaf can still read and write shared data.
      - **What to do:** {Advice}.
      """),

  GRANTS_DIFFER(
      Kind.RIGHTS,
      "grants-differ",
      "give all bases the same rights",
      """
      **Subject: `rights`.** For a minute, the bases to which this restricted leaf is connected have
      given it different grants.

      - **Data at risk?** Writes and messages that need the missing grant can be lost.
      - **What to do:** {Advice}.
      """),

  NOT_GRANTED(
      Kind.RIGHTS,
      "not-granted",
      """
      **Subject: a restricted leaf, or `tags and topics`.** The leaf lacks a grant for its messages,
      for a tag or for a subscription. Or it has more than 16 tags or 128 topics, or more than 4,096
      characters in either list.

      - **Data at risk?** Those messages are dropped. The tag or subscription has no effect.
      - **What to do:** [Add the grant](docs/guides/fleet-grants.md) to the rights of all ordinary
        nodes, or stop what needs it. If the text names a limit, use fewer or shorter tags or
        topics.
      """),

  BETWEEN_LEAVES(
      Kind.RIGHTS,
      "between-leaves",
      "let a program on a base pass them on, or use shared data",
      """
      **Subject: the sender, or `topics`.** Messages would have to pass between a restricted leaf
      and another leaf.

      - **Data at risk?** They do not arrive.
      - **What to do:** {Advice}.
      """),

  RESTART_TO_CONVERT(
      Kind.RIGHTS,
      "restart-to-convert",
      "restart it to apply that",
      """
      **Subject: `rights`.** A new rights file makes this node a restricted leaf, or ends that.

      - **Data at risk?** Not before the next start. A node that becomes restricted then erases the
        data that it may no longer read, and sets aside unsent writes that its grants forbid. One
        that stops being restricted loses its unsent removals.
      - **What to do:** If you mean to [convert the
        node](docs/guides/fleet-programs.md#convert-a-running-fleet), {advice}. Otherwise correct the
        file.
      """),

  WRITE_FORBIDDEN(
      Kind.RIGHTS,
      "write-forbidden",
      """
      **Subject: `shared data`, or the leaf.** The grants of a restricted leaf forbid writes that it
      has made.

      - **Data at risk?** Those writes do not reach the swarm. The leaf sets their values aside.
      - **What to do:** Correct the grants, [restore the
        values](docs/operations/fleet.md#when-a-vehicles-data-do-not-arrive), and repeat any
        removals.
      """),

  WRITES_DELAYED(
      Kind.STATE,
      "writes-delayed",
      "remove entries, or raise \"quota:\" in the rights of the bases",
      """
      **Subject: `shared data`.** Writes wait on this restricted leaf, because its quota or its
      base's store is full.

      - **Data at risk?** Only the leaf has these writes meanwhile.
      - **What to do:** {Advice}; see [the quota](docs/guides/fleet-grants.md#the-quota). If the
        base's store is full, raise its `--store-memory` instead.
      """),

  FEED_STALLED(
      Kind.STATE,
      "feed-stalled",
      """
      **Subject: `shared data`.** This restricted leaf cannot exchange all its data. Its base is not
      ready, cannot write, lacks data that the leaf has, or has answered nothing in 30 minutes of
      contact. Or the leaf has no memory for its keys.

      - **Data at risk?** The leaf may show old data, and may have the only copy of some writes.
        Keep its data directory.
      - **What to do:** [Look at the problems of the
        base](docs/operations/fleet.md#when-a-vehicles-data-do-not-arrive), and at the link. If the
        leaf lacks memory, raise its `--store-memory`, or grant it fewer keys. After the restore of
        a base, this problem turns into `history-lost` by itself.
      """),

  HISTORY_AWAITED(
      Kind.STATE,
      "history-awaited",
      "Start a node that still has the data, run \"starling restore FILE\", or run"
          + " \"starling restore --none\" if there is no backup. A restore brings back keys that"
          + " were removed after the backup, and after \"starling restore --none\" the leaves set"
          + " aside what they may only read",
      """
      **Subject: `shared data`.** This base has begun without data, and its restricted leaves have
      older data.

      - **Data at risk?** The leaves keep their data for now. After a day, the base goes on as if
        there were no backup.
      - **What to do:** {Advice}. They then stop showing those values. See [the
        steps](docs/operations/fleet.md#restore-a-base), and [the keys that
        return](docs/operations/fleet.md#removed-keys-that-return).
      """),

  HISTORY_LOST(
      Kind.STATE,
      "history-lost",
      """
      **Subject: `shared data`.** The bases have lost data that this restricted leaf had.

      - **Data at risk?** Yes. The leaf sends the values that it may write again, and sets later
        values that it may only read aside. Removed keys [can
        return](docs/operations/fleet.md#removed-keys-that-return).
      - **What to do:** Run `starling recover --data-dir DIRECTORY` on the leaf, and write the
        missing values on a base. The list also has keys that were removed while the leaf was out of
        range; leave those out.
      """),

  REMOVALS_LOST(
      Kind.STATE,
      "removals-lost",
      "repeat them. If its rights are wrong and no base has accepted it since, correct them"
          + " and restart it instead",
      """
      **Subject: `shared data`.** This node was a restricted leaf, and no base had confirmed its
      last removals.

      - **Data at risk?** Yes. The removed keys are back.
      - **What to do:** Find out which removals the node had made; then {advice}. See [the
        steps](docs/guides/fleet-programs.md#go-back-to-a-full-leaf). The problem stays until the node
        restarts.
      """),

  MESSAGES_OF_OLD_NAME(
      Kind.STATE,
      "messages-of-old-name",
      "\"starling outbox list\" shows them, and \"starling outbox cancel\" stops those that"
          + " must not arrive",
      """
      **Subject: `outbox`.** This restricted leaf has pending messages from a time when it [had
      another name](docs/operations/fleet.md#replace-a-unit).

      - **Data at risk?** Nothing is lost, but the receivers get them under the new name.
      - **What to do:** {Advice}.
      """),

  SWARM_MOVED(
      Kind.SWARM,
      "swarm-moved",
      """
      **Subject: `data directory`.** This leaf has [moved to another
      swarm](docs/operations/fleet.md#move-a-vehicle-to-another-swarm).

      - **Data at risk?** Its old data and pending messages are set aside, and are not sent.
      - **What to do:** Look at them with `starling recover --data-dir DIRECTORY`. `--restore`
        writes the old values into the new swarm, and sends no message. Before you delete the files,
        take the messages that you still need from `--json`.
      """),

  REGISTER_FOREIGN_VALUE(
      Kind.STATE,
      "register-foreign-value",
      "remove them, or give the register another map",
      """
      **Subject: `map NAME`.** The map of the [register](docs/operations/vehicles.md#the-register)
      has a value that is no entry of the register.

      - **Data at risk?** No. The value stays, and a leaf with that name gets no entry.
      - **What to do:** Check whether a program uses such values. {Advice}.
      """),

  REGISTER_UNWRITTEN(
      Kind.STATE,
      "register-unwritten",
      """
      **Subject: `map NAME`.** An entry of the register cannot be written, because the store is full
      or the name of the leaf exceeds 188 bytes.

      - **Data at risk?** The entry is missing or outdated. The base tries again each minute.
      - **What to do:** Make room in the store, or give the leaf a shorter name.
      """);

  private final Kind kind;
  private final String code;
  private final String advice;
  private final String entry;

  ProblemCause(Kind kind, String code, String entry) {
    this(kind, code, "", entry);
  }

  ProblemCause(Kind kind, String code, String advice, String entry) {
    this.kind = kind;
    this.code = code;
    this.advice = advice;
    this.entry = entry;
  }

  public Kind kind() {
    return kind;
  }

  public String code() {
    return code;
  }

  /** Returns the fixed advice for the text of a problem; empty if there is none. */
  public String advice() {
    return advice.replace("`", "");
  }

  /** Returns the entry of the manual, with the advice in it. What that quotes becomes code. */
  public String entry() {
    if (advice.isEmpty()) {
      return entry;
    }
    String quoted = advice.replace('"', '`');
    return entry
        .replace("{advice}", quoted)
        .replace("{Advice}", Character.toUpperCase(quoted.charAt(0)) + quoted.substring(1));
  }
}
