package io.quorate.system.acceptance.access;

import java.util.SplittableRandom;

/** One thing that a stranger tries; it throws when another tenant's things show in the answer. */
@FunctionalInterface
interface Attempt {
  void make(SplittableRandom random);
}
