package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a tenant to create.
 *
 * @param shards a power of two; null: 16
 * @param allowedGroups the groups dedicated to it; empty: none
 * @param historyWindow such as {@code 2m}; null: as far as the cluster keeps history
 * @param quota null: no limits
 * @param owner its first user; null: none yet
 */
public record NewTenant(
    String name,
    @Nullable Integer shards,
    List<String> allowedGroups,
    @Nullable String historyWindow,
    @Nullable StorageQuota quota,
    @Nullable Owner owner) {

  public NewTenant {
    allowedGroups = List.copyOf(allowedGroups);
  }

  /** A username and password. {@code toString} omits the password. */
  public record Owner(
      @Schema(maxLength = 1_024) String username, @Schema(maxLength = 1_024) String password) {
    @Override
    public String toString() {
      return "Owner[username=" + username + "]";
    }
  }
}
