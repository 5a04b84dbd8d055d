/**
 * The faults that a fault run can inject and heal.
 *
 * <p>To add a fault, implement {@code Fault} and take its target from {@code FaultContext}, as
 * {@code Pause} does. Then add a constant to {@code FaultKind}. The soak test runs all kinds, and
 * {@code FaultIT} draws from those in its list.
 */
@NullMarked
package io.quorate.system.fault.inject;

import org.jspecify.annotations.NullMarked;
