package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.op.Author;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Times and authors of changes, kept versions and their rules. */
class VersionsTest {
  private static final String AT = "2026-12-31T14:05:00.120Z";
  private static final Instant TIME = Instant.parse(AT);
  private static final byte[] KEY = "k".getBytes(UTF_8);

  private ScriptedServer server;
  private QuorateClient client;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedServer();
    client = server.client().build();
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private static String json(String text) {
    return text.replace('\'', '"').replace("AT", AT);
  }

  @Test
  void aGetHasThemInItsHeaders() {
    server
        .then(
            200,
            "v",
            "Quorate-Modified-At",
            AT,
            "Quorate-Modified-By",
            "j%C3%BC+rg",
            "Quorate-Modified-By-Api-Key",
            "k1",
            "Quorate-Modified-By-Job",
            "12")
        .then(200, "v");

    KeyValue record = client.kv().get(KEY).orElseThrow();
    assertThat(record.modifiedAt()).contains(TIME);
    assertThat(record.modifiedBy()).contains(new Author("jü+rg", "k1", 12));
    assertThat(client.kv().get(KEY).orElseThrow().modified()).isNull();
  }

  @Test
  void aStorageNodeSendsThemInItsRecords() {
    var kv = io.quorate.v1.KeyValue.newBuilder();
    assertThat(NodeMessages.record(kv.build(), true).modified()).isNull();
    kv.setModifiedAtMs(TIME.toEpochMilli());
    assertThat(NodeMessages.record(kv.build(), true).modifiedAt()).contains(TIME);
    assertThat(NodeMessages.record(kv.build(), true).modifiedBy()).isEmpty();
    kv.getModifiedByBuilder().setUser("ada").setApiKey("k1").setJob(12);
    assertThat(NodeMessages.record(kv.build(), true).modifiedBy())
        .contains(new Author("ada", "k1", 12));
  }

  @Test
  void aHistoryHasAuthorsOfDeletionsAndMarksKeptVersions() {
    server.then(
        200,
        json(
            """
            {'items':[{'type':'delete','revision':9,'modified_at':'AT','modified_by':{'expiry':true}},
             {'type':'put','revision':7,'kept':true,'modified_at':'AT','modified_by':{'user':'ada','job':12},
              'record':{'key':'k','value':'v','modified_at':'AT'}}]}
            """));

    List<Browse.HistoryEntry> history = client.browse().history(KEY).toList();

    assertThat(history)
        .extracting(Browse.HistoryEntry::author)
        .containsExactly(Author.EXPIRY, new Author("ada", "", 12));
    assertThat(history).extracting(Browse.HistoryEntry::isKept).containsExactly(false, true);
    assertThat(history).extracting(Browse.HistoryEntry::time).containsOnly(TIME);
  }

  @Test
  void aPurgeNamesItsKeys() {
    server.then(200, json("{'revisions':{'g1':9},'purged':3}")).then(200, "{}").then(200, "{}");

    assertThat(client.kv().purge(new byte[] {-1})).isEqualTo(new PurgeResult(3, Map.of("g1", 9L)));
    assertThat(client.kv().purgePrefix(KEY).purged()).isZero();
    assertThatThrownBy(() -> client.kv().purgePrefix(new byte[0])).hasMessageContaining("purgeAll");
    assertThat(client.kv().purgeAll().purged()).isZero();
    assertThat(server.requests())
        .extracting(ScriptedServer.Request::body)
        .containsExactly(
            json("{'key':{'base64':'/w=='}}"), json("{'prefix':'k'}"), json("{'all_keys':true}"));
  }

  @Test
  void theRuleOfABinaryPrefixCanBeRemoved() {
    server.then(204, "");

    client.admin().deleteVersionRule("acme", new byte[] {'a', -1});

    assertThat(server.requests().get(0).target())
        .isEqualTo("/admin/v1/tenants/acme/version-rules?prefix=a%FF");
  }
}
