package dev.starling.erldist.certificate;

import java.nio.file.Path;

/**
 * The file for {@code erl -ssl_dist_optfile}, which Erlang evaluates as one expression.
 *
 * <p>Erlang's own {@code crl_check} needs a server or a folder of hashed files, and knows no
 * revocation by name. So the options have a function that reads the file of authorities in each
 * handshake, and decides like {@link dev.starling.erldist.certificate.Revocations}. It takes
 * records apart by position, because the file cannot include their definitions.
 */
final class ErlangOptions {
  private static final String TEMPLATE =
      """
      fun () ->
        Cert = "%s",
        Key = "%s",
        Ca = "%s",

        %%%% Each handshake reads the revocations in Ca: its lists, and its lines "Revoked".
        IsListed =
          fun (Tbs, Pem) ->
            Issuer = public_key:pkix_normalize_name(element(5, Tbs)),
            Lists = [public_key:der_decode('CertificateList', Der)
                     || {'CertificateList', Der, _} <- public_key:pem_decode(Pem)],
            Entries = [element(7, element(2, List))
                       || List <- Lists,
                          public_key:pkix_normalize_name(public_key:pkix_crl_issuer(List)) =:= Issuer],
            lists:keymember(element(3, Tbs), 2, lists:append([Some || [_ | _] = Some <- Entries]))
          end,
        Start =
          fun (Tbs) ->
            Noted = [Time || is_list(element(11, Tbs)),
                             {_, {2, 5, 29, 16}, _, {_, [_ | _] = Time, _}} <- element(11, Tbs)],
            case {Noted, element(2, element(6, Tbs))} of
              {[First | _], _} -> First;
              {[], {utcTime, Year}} when Year < "50" -> "20" ++ Year;
              {[], {utcTime, Year}} -> "19" ++ Year;
              {[], {generalTime, Whole}} -> Whole
            end
          end,
        IsNamed =
          fun (Tbs, Pem) ->
            Digits = fun (Time) -> [C || C <- unicode:characters_to_list(Time), C >= $0, C =< $9] end,
            Names = [string:trim(unicode:characters_to_binary(Name))
                     || {_, {2, 5, 4, 3}, {_, Name}} <- lists:append(element(2, element(7, Tbs)))],
            Line = "(?m)^\\\\h*Revoked if valid from before (\\\\S+): ([^\\\\r\\\\n]+)",
            case re:run(Pem, Line, [global, {capture, all_but_first, binary}]) of
              {match, Lines} ->
                lists:any(fun ([Time, Name]) -> lists:member(string:trim(Name), Names)
                                                  andalso Digits(Start(Tbs)) < Digits(Time) end,
                          Lines);
              nomatch -> false
            end
          end,
        Verify =
          fun (_, {bad_cert, _} = Why, _) -> {fail, Why};
              (_, {extension, _}, State) -> {unknown, State};
              ({_, Tbs, _, _}, Event, State) ->
                {ok, Pem} = file:read_file(Ca),
                case IsListed(Tbs, Pem) orelse (Event =:= valid_peer andalso IsNamed(Tbs, Pem)) of
                  true -> {fail, {bad_cert, {revoked, unspecified}}};
                  false -> {valid, State}
                end
          end,

        Common = [{certfile, Cert}, {keyfile, Key}, {cacertfile, Ca},
                  {verify, verify_peer}, {verify_fun, {Verify, []}},
                  {versions, ['tlsv1.3', 'tlsv1.2']}],
        %%%% A resumed session would not be verified again. TLS 1.3 alone refuses this option.
        NoReuse = [{reuse_sessions, false} || {versions, Used} <- Common, lists:member('tlsv1.2', Used)],
        [{server, [{fail_if_no_peer_cert, true} | NoReuse ++ Common]},
         {client, Common}]
      end().
      """;

  private ErlangOptions() {}

  static String of(Path certificate, Path key, Path authorities) {
    return TEMPLATE.formatted(escaped(certificate), escaped(key), escaped(authorities));
  }

  private static String escaped(Path file) {
    return file.toAbsolutePath().toString().replace("\\", "\\\\").replace("\"", "\\\"");
  }
}
