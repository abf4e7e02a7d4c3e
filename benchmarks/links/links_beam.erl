%% A plain Erlang node that obeys the commands of Node.java. Both kinds of messages have a process of their own at each end.
-module(links_beam).
-export([main/0]).

-define(CRITICAL_BYTES, 100).
-define(DATA_BYTES, 4000).

main() ->
    register(critical, spawn_link(fun critical/0)),
    register(data, spawn_link(fun data/0)),
    commands(undefined).

commands(Peer) ->
    case io:get_line("") of
        eof -> halt();
        Line -> commands(obey(string:lexemes(Line, " \n"), Peer))
    end.

obey(["open", Name], _) ->
    Peer = list_to_atom(Name),
    spawn_link(fun() -> connect(Peer, node() > Peer) end),
    Peer;
obey(["probe"], Peer) -> say("probe"), Peer;
obey(["critical", Id], Peer) -> critical ! {send, Peer, list_to_integer(Id)}, Peer;
obey(["data"], Peer) -> data ! {send, Peer}, Peer.

connect(Peer, Dials) ->
    case lists:member(Peer, nodes()) orelse (Dials andalso net_kernel:connect_node(Peer)) of
        true -> say("open");
        false -> timer:sleep(100), connect(Peer, Dials)
    end.

critical() ->
    receive
        {send, Peer, Id} -> {critical, Peer} ! {order, self(), Id, rand:bytes(?CRITICAL_BYTES)};
        {order, From, Id, _} -> From ! {confirmed, Id};
        {confirmed, Id} -> say(["confirmed-", integer_to_list(Id)])
    end,
    critical().

data() ->
    receive
        {send, Peer} -> {data, Peer} ! rand:bytes(?DATA_BYTES);
        Bytes when byte_size(Bytes) =:= ?DATA_BYTES -> say("received")
    end,
    data().

say(Word) -> io:put_chars([Word, " 0\n"]).
