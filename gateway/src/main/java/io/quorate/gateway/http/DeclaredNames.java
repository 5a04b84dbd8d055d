package io.quorate.gateway.http;

import io.quorate.proto.admin.AdminAction;
import io.quorate.proto.admin.AdminAction.Location;
import io.quorate.proto.admin.Member;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names of all routes' query parameters, and of the top-level members of their bodies. */
public final class DeclaredNames {
  /**
   * Those that no admin action has. A test compares them with the OpenAPI document, which a gateway
   * loads only on demand.
   */
  private static final String OF_OTHER_ROUTES =
      """
      action actor address after any_tenant api_key atomic by client_id client_secret code
      code_verifier compare consistency contains count delimiter details device_code end everywhere
      exclude_actions failure filter grant_type id if_absent iss issuer keys_only lease message
      new_password op operations previous queue raise redirect_uri refresh_token request_id reverse
      scope since start_revision state subject_token success transactions until verbose wait\
      """;

  public static final Set<String> ALL =
      Stream.concat(
              Stream.of(OF_OTHER_ROUTES.split("\\s", -1)),
              AdminAction.all().stream().flatMap(DeclaredNames::of).map(Member::name))
          .collect(Collectors.toUnmodifiableSet());

  private DeclaredNames() {}

  private static Stream<Member> of(AdminAction<?> action) {
    return Stream.concat(
        action.membersIn(Location.QUERY).stream(),
        action.takesBytes() ? Stream.empty() : action.membersIn(Location.BODY).stream());
  }
}
