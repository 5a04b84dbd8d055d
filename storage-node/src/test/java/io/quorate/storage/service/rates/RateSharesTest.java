package io.quorate.storage.service.rates;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.GatewayLoad;
import io.quorate.internal.v1.ShareReply;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.internal.v1.TenantDemand;
import io.quorate.internal.v1.TenantShare;
import io.quorate.internal.v1.TrafficCounts;
import io.quorate.internal.v1.TrafficReply;
import java.util.SplittableRandom;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class RateSharesTest {
  private static final long SECOND = 1_000_000_000;
  private static final int TENANT = 7;
  private static final int LIMIT = 1_000;

  private long now = 5 * SECOND;
  private final RateShares shares = new RateShares(() -> now);

  private ShareReply tell(String gateway, int wanted) {
    TenantDemand demand =
        TenantDemand.newBuilder()
            .setTenantId(TENANT)
            .setRequestsPerSecond(wanted)
            .setRequestsLimit(LIMIT)
            .setConnections(wanted / 10)
            .setSinceStart(TrafficCounts.newBuilder().setReads(wanted))
            .build();
    return shares.share(ShareRequest.newBuilder().setGatewayId(gateway).addTenants(demand).build());
  }

  /** Until all that there are have been heard. */
  private void settle(int first, int second) {
    for (int i = 0; i < 4; i++) {
      now += SECOND;
      tell("a", first);
      tell("b", second);
    }
  }

  private double part(String gateway, int wanted) {
    return tell(gateway, wanted).getTenants(0).getRequestsPerSecond();
  }

  @Test
  void aNewLeaderListensFirst() {
    assertThat(tell("a", 10).getGateways()).isZero();
    now += 2 * SECOND;
    assertThat(tell("b", 10).getGateways()).isZero();
    now += SECOND;
    assertThat(tell("a", 10).getGateways()).isEqualTo(2);
  }

  @Test
  void whoWantsLittleGetsItAndWhoWantsMuchTheRest() {
    settle(100, 50_000);
    assertThat(part("a", 100)).isEqualTo(125);
    assertThat(part("b", 50_000)).isEqualTo(875);
  }

  @Test
  void whatNobodyWantsIsSpread() {
    settle(80, 0);
    assertThat(part("a", 80)).isEqualTo(100 + (LIMIT - 162.5) / 2);
    assertThat(part("b", 0)).isEqualTo(62.5 + (LIMIT - 162.5) / 2);
  }

  @Test
  void aGatewayThatIsGoneLeavesItsPart() {
    settle(5_000, 5_000);
    assertThat(part("a", 5_000)).isEqualTo(500);
    for (int i = 0; i < 7; i++) {
      now += SECOND;
      tell("a", 5_000);
    }
    assertThat(part("a", 5_000)).isEqualTo(LIMIT);
  }

  @Test
  void eachHearsWhatIsOpenElsewhere() {
    settle(100, 50);
    TenantShare share = tell("a", 100).getTenants(0);
    assertThat(share.getConnectionsElsewhere()).isEqualTo(5);
  }

  @Test
  void trafficIsThatOfAllGateways() {
    settle(100, 50);
    TrafficReply traffic = shares.traffic(TENANT);
    assertThat(traffic.getGateways()).isEqualTo(2);
    assertThat(traffic.getRequestsPerSecond()).isEqualTo(150);
    assertThat(traffic.getConnections()).isEqualTo(15);
    assertThat(traffic.getSinceStart().getReads()).isEqualTo(150);
    now += 6 * SECOND;
    assertThat(shares.traffic(TENANT)).isEqualTo(TrafficReply.getDefaultInstance());
  }

  @Test
  void allPartsTogetherAreTheLimit() {
    for (int seed = 0; seed < 5_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      double[] wanted = new double[1 + random.nextInt(8)];
      for (int i = 0; i < wanted.length; i++) {
        wanted[i] = random.nextInt(4) == 0 ? 0 : random.nextInt(1 + random.nextInt(3 * LIMIT));
      }
      double sum = 0;
      double least = Double.MAX_VALUE;
      for (int i = 0; i < wanted.length; i++) {
        double part = MaxMinShares.share(LIMIT, wanted, i, wanted.length);
        sum += part;
        least = Math.min(least, part);
      }
      assertThat(sum).as("seed %d", seed).isCloseTo(LIMIT, Offset.offset(1e-6));
      assertThat(least).isGreaterThanOrEqualTo(LIMIT / 8.0 / wanted.length - 1e-6);
    }
  }

  @Test
  void aGatewayLearnsOfTheOthersAcceptQueues() {
    settle(1, 1);
    ShareRequest ofA =
        ShareRequest.newBuilder()
            .setGatewayId("a")
            .setLoad(GatewayLoad.newBuilder().setWaitingConnections(40))
            .build();

    assertThat(shares.share(ofA).getWaitingElsewhere()).isZero();
    assertThat(tell("b", 1).getWaitingElsewhere()).isEqualTo(40);
  }
}
