/** Gives machines their certificates and the cluster's secrets. SECURITY.md has the design. */
package io.quorate.storage.service.machine;
