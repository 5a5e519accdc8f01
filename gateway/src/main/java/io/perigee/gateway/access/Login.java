package io.perigee.gateway.access;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import org.agrona.concurrent.EpochClock;

import java.util.function.BooleanSupplier;

/** The way in which a client has proved its name. It can end while the client is connected. */
sealed interface Login
{
    /** Null for a client without a name. */
    Principal principal();

    /** OK, or the reason why it does not hold now. */
    ErrorCode status(BrokerPolicy broker);

    default String serial()
    {
        return "";
    }

    /** Neither a signature nor a certificate. */
    record Anonymous() implements Login
    {
        @Override
        public Principal principal()
        {
            return null;
        }

        @Override
        public ErrorCode status(final BrokerPolicy broker)
        {
            return SecurityMode.REQUIRED == broker.mode() ? ErrorCode.CREDENTIALS_REQUIRED : ErrorCode.OK;
        }
    }

    /**
     * A verified signature.
     *
     * @param principal       that the access key names.
     * @param isSecretCurrent whether the file still has the secret that has signed.
     */
    record Signed(Principal principal, BooleanSupplier isSecretCurrent) implements Login
    {
        @Override
        public ErrorCode status(final BrokerPolicy broker)
        {
            return isSecretCurrent.getAsBoolean() ? ErrorCode.OK : ErrorCode.CREDENTIALS_REVOKED;
        }
    }

    /**
     * A verified certificate.
     *
     * @param identity in it.
     * @param clock    for its expiry.
     */
    record Certified(Identity identity, EpochClock clock) implements Login
    {
        @Override
        public Principal principal()
        {
            return identity.principal();
        }

        @Override
        public ErrorCode status(final BrokerPolicy broker)
        {
            return clock.time() > identity.expiryMs() ? ErrorCode.CREDENTIALS_EXPIRED :
                broker.policy().isRevoked(identity) ? ErrorCode.CREDENTIALS_REVOKED : ErrorCode.OK;
        }

        @Override
        public String serial()
        {
            return identity.serial();
        }
    }
}
