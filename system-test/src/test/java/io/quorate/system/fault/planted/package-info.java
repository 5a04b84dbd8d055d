/**
 * Shows that the checkers find bugs that a Java agent plants into real servers.
 *
 * <p>To add a bug:
 *
 * <ol>
 *   <li>Write its advice in the package {@code agent}, and add a constant to {@code Plant}.
 *   <li>Choose or write a {@code Scenario} that exposes it, and that passes without it.
 *   <li>List the bug in {@code PlantedBugsIT} with its scenario and the {@code Detector} that must
 *       find it.
 * </ol>
 */
@NullMarked
package io.quorate.system.fault.planted;

import org.jspecify.annotations.NullMarked;
