package io.quorate.system.acceptance.access;

import java.util.SplittableRandom;

/** One request for another tenant's resources. It throws if the response reveals any of them. */
@FunctionalInterface
interface Attempt {
  void make(SplittableRandom random);
}
