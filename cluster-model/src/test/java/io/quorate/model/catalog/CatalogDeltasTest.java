package io.quorate.model.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A receiver of changes has the same view and index as a receiver of the whole catalog. */
final class CatalogDeltasTest {
  private static CatalogView view(
      long revision, List<TenantRecord> tenants, List<ShardRangeRecord> routes) {
    return CatalogView.newBuilder()
        .setRevision(revision)
        .setCluster(ClusterRecord.getDefaultInstance())
        .addAllTenants(tenants)
        .addAllRoutes(routes)
        .build();
  }

  private static TenantRecord tenant(int id) {
    return TenantRecord.newBuilder().setTenantId(id).setName("t" + id).build();
  }

  @Test
  void randomChangesArriveWhole() throws IOException {
    Random random = new Random(1);
    CatalogDeltas sender = new CatalogDeltas(null);
    CatalogDeltas receiver = new CatalogDeltas(null);
    TenantDirectory index = TenantDirectory.EMPTY;
    List<TenantRecord> tenants = new ArrayList<>();
    List<ShardRangeRecord> routes = new ArrayList<>();
    for (int revision = 1; revision <= 500; revision++) {
      for (int id : random.ints(random.nextInt(5), 0, 30).toArray()) {
        tenants.removeIf(tenant -> tenant.getTenantId() == id);
        routes.removeIf(route -> route.getTenantId() == id);
        if (random.nextBoolean()) {
          tenants.add(
              random.nextInt(tenants.size() + 1),
              tenant(id).toBuilder().addAllowedGroups("g" + random.nextInt(20)).build());
          routes.add(
              ShardRangeRecord.newBuilder()
                  .setTenantId(id)
                  .setLastShard(random.nextInt(4))
                  .setGroupId("g" + random.nextInt(9))
                  .build());
        }
      }
      if (revision % 50 == 0) {
        Collections.shuffle(tenants, random);
      }
      CatalogView sent = view(revision, tenants, routes);

      index =
          index.next(receiver.decode(CatalogView.parseFrom(sender.encode(sent).toByteString())));

      assertThat(index.view()).isEqualTo(sent);
      assertThat(content(index)).isEqualTo(content(TenantDirectory.of(sent)));
    }
  }

  private static List<?> content(TenantDirectory index) {
    return List.of(
        index.reservedGroups(),
        index.shardsByGroup(),
        IntStream.range(0, 30)
            .mapToObj(id -> List.of(index.find(id), index.find("t" + id), index.routes(id)))
            .toList());
  }

  @Test
  void aChangeOfOneAmongManyTenantsHasTheseBytes() {
    List<TenantRecord> tenants =
        new ArrayList<>(IntStream.range(0, 10_000).mapToObj(CatalogDeltasTest::tenant).toList());
    CatalogDeltas sender = new CatalogDeltas(view(1, tenants, List.of()));
    tenants.set(7, tenant(7));

    CatalogView message = sender.encode(view(2, tenants, List.of()));

    assertThat(HexFormat.of().formatHex(message.toByteArray()))
        .isEqualTo("080212003206080712027437a20b0f0801120b080610904e1a0107220107");
    assertThatThrownBy(() -> new CatalogDeltas(view(3, tenants, List.of())).decode(message))
        .hasMessageContaining("another view");
  }

  @Test
  void deltasCoverEveryFieldOfTheView() {
    assertThat(CatalogView.getDescriptor().getFields())
        .filteredOn(
            field -> CatalogList.ALL.stream().noneMatch(list -> list.field() == field.getNumber()))
        .extracting(field -> field.getName())
        .containsExactlyInAnyOrder("revision", "cluster", "epoch", "delta", "confirmation");
  }
}
