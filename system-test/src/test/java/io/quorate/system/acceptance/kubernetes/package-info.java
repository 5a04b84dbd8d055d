/** Tests of the Helm chart: as it is rendered, and against a Kubernetes control plane. */
@NullMarked
package io.quorate.system.acceptance.kubernetes;

import org.jspecify.annotations.NullMarked;
