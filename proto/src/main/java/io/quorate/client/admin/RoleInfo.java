package io.quorate.client.admin;

import java.util.List;

/**
 * A tenant's custom role.
 *
 * @param createdAt RFC 3339
 */
public record RoleInfo(String name, List<GrantInfo> grants, String createdAt) {
  public RoleInfo {
    grants = List.copyOf(grants);
  }
}
