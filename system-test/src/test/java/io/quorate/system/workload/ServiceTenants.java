package io.quorate.system.workload;

import io.quorate.client.Admin;
import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.client.admin.UserRequests.CreateApiKey;
import io.quorate.client.admin.UserRequests.CreateUser;
import java.util.List;

/** Creates tenants that sign in with an API key, which costs far less than hashing a password. */
public final class ServiceTenants {
  public static final String USER = "app";

  private ServiceTenants() {}

  /**
   * Creates a tenant with the writer {@link #USER}, and returns that user's API key.
   *
   * @param groups empty if the cluster chooses them
   */
  public static String create(Admin staff, String name, int shards, List<String> groups) {
    staff.call(new CreateTenant(name, shards, groups, null, null, null, null));
    staff.call(new CreateUser(USER, List.of("writer"), null, true, name));
    return staff.call(new CreateApiKey("key", USER, List.of(), null, name)).apiKey();
  }
}
