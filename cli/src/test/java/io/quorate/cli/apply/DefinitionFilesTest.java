package io.quorate.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files as people write them. */
final class DefinitionFilesTest {
  private final DefinitionFiles files = new DefinitionFiles();

  @Test
  void anchorsAndSeveralDocumentsAreRead() {
    files.add(
        "a.yaml",
        """
    ---
    x-small: &small {shards: 2, quota: {max_bytes: 2 MiB}}
    tenants:
    - <<: *small
      name: 007  # not a number
      shards: "1"
      users:
    ---
    ---
    tenants: {name: on}
    """);

    assertThat(files.tenants())
        .extracting(
            tenant -> DefinitionText.tree(tenant.definition()).toString().replace('"', '\''))
        .containsExactly("{'name':'007','shards':1,'quota':{'max_bytes':'2MiB'}}", "{'name':'on'}");
    assertThat(files.issuers()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
    qouta: {}                                                | unknown key 'qouta'
    name: b                                                  | 'name' is repeated
    shards: many                                             | 'shards' must be an integer
    quota: {max_bytes: 1GB}                                  | a size such as
    etcd: maybe                                              | 'etcd' must be true or false
    users: [ann]                                             | 'key: value' in 'users'
    users: [{roles: owner}]                                  | 'name' is missing
    users: [{name: a, password: b}]                          | unknown key 'password'
    roles: [{name: r, grants: [{verbs: read, prefix: }]}]    | 'prefix' has no value
    roles: {name: r, grants: {verbs: read, start: a, end: }} | 'end' has no value
    roles: {name: r, grants: {verbs: read, prefix: “a”}}     | typographic quotes
    roles: [{name: r, grants: [{verbs: read, prefix: !a }]}] | 'prefix' must be a single value
    roles: [{name: r, grants: [{verbs: read, prefix: ! }]}]  | 'prefix'
    roles: [{name: r, grants: [{verbs: all, prefix: a}]}]    | one of read, write
    backup_schedule: {cron: @daily}                          | quote values
    quota: &loop {<<: *loop}                                 | 'quota'
    """)
  void anErrorNamesTheFileTheLineAndTheKey(String line, String reason) {
    assertThatThrownBy(() -> files.add("a.yaml", "tenants:\n- name: a\n  " + line))
        .hasMessageStartingWith("a.yaml, line 3: ")
        .hasMessageContaining(reason);
  }

  @Test
  void aTenantIsDefinedOnce() {
    files.add("a.yaml", "tenants: {name: a}");
    assertThatThrownBy(() -> files.add("b.yaml", "tenants: {name: a}"))
        .hasMessage("b.yaml, line 1: tenant a is already defined in a.yaml, line 1");
  }
}
