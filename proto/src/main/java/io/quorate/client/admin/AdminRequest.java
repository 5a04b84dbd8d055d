package io.quorate.client.admin;

/**
 * An admin API action: a record with an {@link AdminRoute}. Its components are the request's
 * members, in snake_case. Those named in the path are path parameters. {@code tenant}, {@code
 * dry_run}, {@code plan_id} and all other members of GET and DELETE are query parameters. {@code
 * if_match} and {@code if_none_match} are headers. The rest form the body.
 *
 * @param <R> the response; a {@code List} is sent as the member {@code items}
 */
public interface AdminRequest<R> {
  /** Whether this is a dry run, which changes nothing and is not written to the audit log. */
  default boolean dryRun() {
    return false;
  }
}
