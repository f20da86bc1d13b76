/**
 * The console's OpenID Connect client: its settings, and the authorization code flow with PKCE. The <i>provider</i> is the
 * identity provider. A <i>person</i> has an account at the provider, and a <i>mapping</i> gives a person a broker user.
 */
@NullMarked
package io.triadmq.ops.console.sso;

import org.jspecify.annotations.NullMarked;
