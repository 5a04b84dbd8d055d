package io.quorate.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.Shell;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people write them. */
final class DefinitionFilesTest {
  private final DefinitionFiles files = new DefinitionFiles();

  private void add(String file, String text) {
    files.add(file, text);
    files.requireValid();
  }

  private String tenant() {
    return DefinitionText.tree(files.tenants().get(0).definition()).toString().replace('"', '\'');
  }

  @Test
  void anchorsAndSeveralDocumentsAreRead() {
    add(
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
          keep_versions: {versions: 2}                             | either 'prefix' or 'all_keys: true'
          keep_versions: {prefix: a, versions: 101}                | from 0 to 100
          name: b                                                  | 'name' is repeated
          shards: many                                             | 'shards' must be an integer
          quota: {max_bytes: 1GB}                                  | 1000 or of 1024, so write 1GiB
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
          backup_schedule: {cron: @daily}                          | quote a value that begins with @
          quota: {max_keys: 1.000}                                 | 'max_keys' must be an integer
          quota: {max_keys: 1e30}                                  | 'max_keys' must be an integer
          users: {name: a, username: b}                            | 'name' is repeated
          roles: {name: r, grants: {verbs: read, all_keys: no}}    | a grant needs either
          roles: {name: r, grants: {all_keys: true, prefix: a}}    | a grant needs either
          roles: {name: r, grants: {verbs: read, prefix: {bank}}}  | quote a value that begins with {
          quota: &loop {<<: *loop}                                 | 'quota'
          """)
  void anErrorNamesTheFileTheLineAndTheKey(String line, String reason) {
    assertThatThrownBy(() -> add("a.yaml", "tenants:\n- name: a\n  " + line))
        .hasMessageStartingWith("a.yaml, line 3: ")
        .hasMessageContaining(reason);
  }

  @Test
  void theSectionsOfATenantAreMerged() {
    add("limits.yaml", "tenants: {name: a, quota: {max_keys: 5}, users: }");
    add("team.yaml", "\ntenants: {name: a, users: {name: ann}}");

    assertThat(tenant())
        .isEqualTo("{'name':'a','quota':{'max_keys':5},'users':[{'name':'ann','roles':[]}]}");
    QuorateException error = QuorateException.invalid("definition.users[ann]", "no");
    assertThat(files.tenants().get(0).locate(error).detail()).startsWith("team.yaml, line 2: ");
  }

  @Test
  void aSectionThatIsDefinedTwiceNamesBothPlaces() {
    add("a.yaml", "tenants:\n- name: a\n  quota: {}");
    assertThatThrownBy(() -> add("b.yaml", "tenants: {name: a, quota: {}}"))
        .hasMessage("b.yaml, line 1: 'quota' of tenant a is already defined in a.yaml, line 3");
  }

  @Test
  void theGrantsOfAnIssuerAreMergedIfItsSettingsAreEqual() {
    String issuer =
        "issuers: {name: c, url: u, audience: %s, grants: {claim: g, value: %s, tenant: t, roles: r}}";
    add("a.yaml", issuer.formatted("q", "a"));
    add("b.yaml", issuer.formatted("q", "b"));
    assertThat(files.issuers().orElseThrow().get(0).definition().grants()).hasSize(2);

    assertThatThrownBy(() -> add("c.yaml", issuer.formatted("other", "c")))
        .hasMessage(
            "c.yaml, line 1: issuer c is already defined with other settings in a.yaml, line 1");
  }

  @Test
  void allErrorsOfAllFilesAreReported() {
    files.add("a.yaml", "tenants:\n- nmae: a\n  qouta: {}\n  users: {name: u, role: x}");
    files.add("b.yaml", "tenants: [");
    files.add("c.yaml", "tenants: {name: c, shards: many}");

    assertThatThrownBy(files::requireValid)
        .hasMessageStartingWith("5 errors; nothing was changed:")
        .hasMessageContainingAll("'nmae'", "'qouta'", "'role'", "b.yaml, line 1", "'shards'");
  }

  @Test
  void theListOfErrorsIsBounded() {
    assertThatThrownBy(() -> add("a.yaml", "tenants:\n" + "- {nmae: a}\n".repeat(1_000)))
        .hasMessageStartingWith("more than 50 errors")
        .hasMessageContaining("line 51:")
        .hasMessageNotContaining("line 52:");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '§',
      textBlock =
          """
          §  prefix: {bank}/§        | quote a value that begins with {
          §  r: [{prefix: {bank}/}]§ | quote a value that begins with {
          §  shards:\u00a01§         | no-break space
          §\u00a0\u00a0shards: 1§    | no-break space
          §  shards\u00a0: 1§        | no-break space
          §  \u200bshards: 1§        | invisible character
          §```§                      | code fence
          §// a note§                | begin a comment with #
          §<<<<<<< HEAD§             | merge conflict
          §\tshards: 1§              | indent with spaces
          §   shards: 1§             | indentation
          § shards: 1§               | indentation
          §  shards 1§               | a colon and a space
          §  shards:1§               | a colon and a space
          §  cron: */5 * * * *§      | begins with *
          §  cron: "0 3 * * *§       | is not closed
          §  quota: {max_keys: 1§    | a { is not closed
          §  prefix: a: b§           | contains a colon
          §  prefix: "a\\d"§         | unknown escape
          §  prefix: a\33b§          | control character U+001B
          """)
  void aSyntaxErrorHasItsCauseAndItsLine(String line, String cause) {
    assertThatThrownBy(() ->
            add(
                "a.yaml",
                "tenants:\n- name: a\n" + line + "\n  etcd: no\n  history_window: \"1m\"\n"))
        .hasMessageStartingWith("a.yaml, line 3: invalid YAML: ")
        .hasMessageContaining(cause);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\n\t\"tenants\": [\n\t\t{\"name\":\t\"😀\",\n\t\t\"roles\": [{\"name\": \"a\\/\\t\\\\/\"}]}]\n}\t\n",
        "tenants:\t\n\t\n\t# note\n- name:\t😀\t# note\n  roles: {name:\t\"a\\/\t\\\\/\"}",
        "tenants:\n- name: 😀\n  roles:\n  - name: 'a/\t\\/'\t\n"
      })
  void tabsAndEscapedSlashesAreReadAndValuesKeepTheirs(String text) {
    add("a.yaml", text);

    TenantDefinition tenant = files.tenants().get(0).definition();
    assertThat(tenant.name()).isEqualTo("😀");
    assertThat(Definitions.roles(tenant)).containsOnlyKeys("a/\t\\/");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          quota: {max_bytes: 1.5GiB, max_keys: 1e6}     | 'quota':{'max_bytes':'1536MiB','max_keys':1000000}
          quota: {max_bytes: 2.5e+3, max_keys: none}    | 'quota':{'max_bytes':2500}
          rates: none                                   | 'rates':{}
          history_window: 1h30m                         | 'history_window':'1h30m'
          backup_schedule: {cron: x, try: true}         | 'backup_schedule':{'cron':'x','trial':true}
          users: {username: none}                       | 'users':[{'name':'none','roles':[]}]
          users: {name: u, disabled: no}                | 'users':[{'name':'u','roles':[],'disabled':false}]
          """)
  void ordinarySpellingsAreRead(String line, String json) {
    add("a.yaml", "tenants:\n- name: a\n  " + line);

    assertThat(tenant()).isEqualTo("{'name':'a'," + json + "}");
  }

  @Test
  void aStarGetsAWarningAndAllKeysDoesNot() {
    add(
        "a.yaml",
        """
        tenants:
        - name: a
          roles:
          - {name: star, grants: {verbs: read, prefix: "bills/*"}}
          - {name: all, grants: {verbs: read, all_keys: true}}
        """);

    assertThat(files.warnings())
        .satisfiesExactly(star -> assertThat(star).contains("line 4: ", "no wildcard"));
    assertThat(tenant()).contains("{'name':'all','grants':[{'verbs':['read'],'all_keys':true}]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"prefix: ''", "start: ''", "prefix: {base64: ''}"})
  void anEmptyPrefixGrantsNothing(String keys) {
    String text = "tenants: {name: a, roles: {name: r, grants: {verbs: read, %s}}}".formatted(keys);

    assertThatThrownBy(() -> add("a.yaml", text))
        .hasMessageStartingWith("a.yaml, line 1: ")
        .hasMessageContaining("use `all_keys: true`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"start: '', end: n", "start: a, end: ''"})
  void anEmptyBoundOpensNoRange(String keys) {
    String text = "tenants: {name: a, roles: {name: r, grants: {verbs: read, %s}}}".formatted(keys);

    assertThatThrownBy(() -> add("a.yaml", text)).hasMessageContaining("omit it");
  }

  @Test
  void anOpenRangeIsExportedWithoutItsEmptyBound() {
    KeyGrant open = KeyGrant.of(new GrantInfo(true, false, new byte[0], new byte[] {'n'}));

    assertThat(DefinitionText.tree(open)).hasToString("{\"verbs\":[\"read\"],\"end\":\"n\"}");
  }

  @Test
  void versionRulesAreReadExportedAndPlanned() {
    add(
        "a.yaml",
        """
        tenants:
        - {name: a, keep_versions: [{prefix: config/, versions: 10}, {all_keys: true, versions: 2}]}
        - {name: b, keep_versions: [{prefix: config/, versions: 3}, {prefix: x/, versions: 0}]}
        """);

    assertThat(tenant())
        .isEqualTo(
            "{'name':'a','keep_versions':[{'prefix':'config/','versions':10},{'versions':2,'all_keys':true}]}");
    assertThat(
            PlanText.tenant(
                files.tenants().get(0).definition(),
                files.tenants().get(1).definition(),
                List.of()))
        .containsExactly(
            "- keep_versions for all keys: 2",
            "~ keep_versions for prefix config/: 10 -> 3",
            "+ keep_versions for prefix x/: 0");
  }

  @Test
  void aSkippedJsonFileIsNamed(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("a.yaml"), "tenants: {name: a}");
    Path json = Files.writeString(directory.resolve("b.json"), "{\"tenants\":[{\"name\":\"b\"}]}");
    Shell shell = new Shell(Map.of(), InputStream.nullInputStream(), System.out, System.err, "");
    assertThat(DefinitionFiles.read(List.of(directory), shell).warnings())
        .singleElement()
        .asString()
        .contains(json + " is skipped");
    assertThat(DefinitionFiles.read(List.of(directory, json), shell).warnings()).isEmpty();
  }
}
