/**
 * Tests of what users and operators are promised, mostly on real processes, with one subpackage for
 * each subject.
 *
 * <p>A case belongs here only if it needs several components together. If a gateway with fake
 * nodes, or a storage node alone, decides the result, the case belongs in that module's tests,
 * where it is far cheaper. Mark a test that takes about a minute or more with {@code LongTest}.
 */
@NullMarked
package io.quorate.system.acceptance;

import org.jspecify.annotations.NullMarked;
