package io.perigee.gateway.standby;

/** The relation of a gateway to the other gateways of its brokers. */
public enum GatewayMode
{
    /** One serves a broker, and the others stand by. */
    ELECTED,
    /** It serves its own clients, whose consumer groups must use no other gateway. */
    INDEPENDENT
}
