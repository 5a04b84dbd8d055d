package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.secret.Passwords;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.ArrayList;
import java.util.List;

/** The users that {@code quorate init} has given a password that is in a machine's file. Pure. */
public final class FirstPasswords {
  private FirstPasswords() {}

  /**
   * Replaces those passwords that were never changed, and returns their users as tenant/user. The
   * one in the tenant {@code default} becomes unusable, because it must not open {@code system}.
   */
  public static List<String> replace(String hash, CatalogTransaction catalog) {
    List<String> replaced = new ArrayList<>();
    for (String name : List.of(Principal.SYSTEM_TENANT, "default")) {
      for (TenantRecord tenant : catalog.findTenant(name).stream().toList()) {
        for (UserRecord user : UserChanges.all(catalog, tenant.getTenantId())) {
          if (hasFirstPassword(user, tenant)) {
            new Identity(tenant, catalog)
                .put(
                    user.toBuilder()
                        .setPasswordHash(
                            name.equals(Principal.SYSTEM_TENANT) ? hash : Passwords.UNUSABLE_HASH)
                        .setPasswordSetAtMs(user.getCreatedAtMs())
                        .build());
            replaced.add(name + "/" + user.getUsername());
          }
        }
      }
    }
    catalog.change("reset_passwords", "", String.join(",", replaced));
    return replaced;
  }

  /** The replacement keeps this true, because it is in a machine's file too. */
  private static boolean hasFirstPassword(UserRecord user, TenantRecord tenant) {
    boolean isOfInit =
        user.getUsername().equals("admin")
            ? user.getCreatedAtMs() <= tenant.getCreatedAtMs()
            : tenant.getName().equals(Principal.SYSTEM_TENANT)
                && user.getUsername().matches("recovery-[0-9a-f]{4}");
    return isOfInit
        && !user.getPasswordHash().isEmpty()
        && user.getPasswordSetAtMs() <= user.getCreatedAtMs();
  }
}
