%% Stands in for the gossip strategies of libcluster 3.6.1, and dials only for what they accept.
%% Notes each accepted name as a persistent term, since the other node may dial first.
%% The kind is `plain`, `{secret, Text}`, or `{authenticated, Text | cookie}`.
-module(strict_gossip).
-export([start/2]).

-define(GROUP, {233, 252, 1, 32}).
-define(LOOPBACK, {127, 0, 0, 1}).
-define(HEADER, <<"LCAG", 1>>).

-type kind() :: plain | {secret, binary()} | {authenticated, binary() | cookie}.

-spec start(inet:port_number(), kind()) -> ok.
start(Port, Kind) ->
    {ok, Socket} = gen_udp:open(Port, [
        binary, {active, true}, {reuseaddr, true}, {ip, ?GROUP}, {multicast_if, ?LOOPBACK},
        {multicast_loop, true}, {add_membership, {?GROUP, ?LOOPBACK}}
    ]),
    Loop = spawn(fun() -> loop(Socket, Port, with_key(Kind), #{}) end),
    Loop ! beat,
    gen_udp:controlling_process(Socket, Loop).

with_key(plain) ->
    plain;
with_key({secret, Text}) ->
    {cbc, crypto:hash(sha256, Text)};
with_key({authenticated, cookie}) ->
    with_key({authenticated, atom_to_binary(erlang:get_cookie())});
with_key({authenticated, Text}) ->
    Hmac = fun(Key, Data) -> crypto:mac(hmac, sha256, Key, Data) end,
    {gcm, Hmac(Hmac(<<"libcluster authenticated gossip v1">>, Text), <<"aes-256-gcm", 1>>)}.

loop(Socket, Port, Kind, Times) ->
    receive
        beat ->
            ok = gen_udp:send(Socket, ?GROUP, Port, write(Kind)),
            erlang:send_after(1000, self(), beat),
            loop(Socket, Port, Kind, Times);
        {udp, _, _, _, Datagram} ->
            Later =
                try read(Kind, Datagram, Times) of
                    {Node, Time} ->
                        persistent_term:put(Node, heard),
                        Node =:= node() orelse net_kernel:connect_node(Node),
                        Times#{Node => Time}
                catch
                    error:_ -> Times
                end,
            loop(Socket, Port, Kind, Later)
    end.

write(plain) ->
    <<"heartbeat::", (term_to_binary(#{node => node()}))/binary>>;
write({cbc, Key}) ->
    Vector = crypto:strong_rand_bytes(16),
    [Vector, cbc(Key, Vector, write(plain), true)];
write({gcm, Key}) ->
    Nonce = crypto:strong_rand_bytes(12),
    Body = [<<(os:system_time(millisecond)):64>>, atom_to_binary(node())],
    {Sealed, Tag} = crypto:crypto_one_time_aead(aes_256_gcm, Key, Nonce, Body, ?HEADER, true),
    [?HEADER, Nonce, Sealed, Tag].

%% Returns the node and the time of a heartbeat. Fails for any other datagram.
read(plain, <<"heartbeat::", Term/binary>>, _) ->
    %% Not compressed, one pair, and nothing after it.
    <<131, 116, 1:32, _/binary>> = Term,
    Size = byte_size(Term),
    {#{node := Node}, Size} = binary_to_term(Term, [used]),
    {named(atom_to_binary(Node)), 0};
read({cbc, Key}, <<Vector:16/binary, Sealed/binary>>, Times) ->
    read(plain, cbc(Key, Vector, Sealed, false), Times);
read({gcm, Key}, <<"LCAG", 1, Nonce:12/binary, Rest/binary>>, Times) ->
    {Sealed, Tag} = split_binary(Rest, byte_size(Rest) - 16),
    <<Time:64, Name/binary>> =
        crypto:crypto_one_time_aead(aes_256_gcm, Key, Nonce, Sealed, ?HEADER, Tag, false),
    Node = named(Name),
    true = abs(Time - os:system_time(millisecond)) =< 30000 andalso Time > maps:get(Node, Times, 0),
    {Node, Time}.

named(Name) ->
    [<<_, _/binary>>, <<_, _/binary>>] = binary:split(Name, <<"@">>, [global]),
    binary_to_atom(Name).

cbc(Key, Vector, Data, Encrypts) ->
    crypto:crypto_one_time(aes_256_cbc, Key, Vector, Data, [{encrypt, Encrypts}, {padding, pkcs_padding}]).
