/** Storage quotas and admission control for tenants. */
package io.quorate.storage.data.quota;
