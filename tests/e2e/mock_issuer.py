"""An OpenID Connect issuer whose tokens PyJWT signs."""
import json
import time

import jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

from mock_service import Answer, MockService

CURVES = {"ES256": ec.SECP256R1(), "ES384": ec.SECP384R1(), "ES512": ec.SECP521R1()}


class MockIssuer(MockService):
    def __init__(self):
        super().__init__(self.serve)
        self.private_keys, self.published, self.is_down = [], [], False
        self.add_key("RS256")

    def serve(self, request):
        if self.is_down:
            return None
        return Answer(body={"/.well-known/openid-configuration": {"issuer": self.url, "jwks_uri": f"{self.url}/keys"},
                            "/keys": {"keys": self.published}}[request.path])

    def add_key(self, algorithm):
        """Further tokens are signed with it."""
        key = (ec.generate_private_key(CURVES[algorithm]) if algorithm in CURVES
               else ed25519.Ed25519PrivateKey.generate() if algorithm == "EdDSA"
               else rsa.generate_private_key(65537, 2048))
        public = json.loads(jwt.algorithms.get_default_algorithms()[algorithm].to_jwk(key.public_key()))
        key_id = str(len(self.private_keys))
        self.published.append({**public, "kid": key_id, "alg": algorithm})
        self.private_keys.append({"key": key, "algorithm": algorithm, "headers": {"kid": key_id}})

    def token(self, subject, signing=None, **claims):
        """A claim that is None is left out."""
        claims = {"iss": self.url, "aud": "shop", "sub": subject, "exp": int(time.time()) + 3600, **claims}
        return jwt.encode({name: value for name, value in claims.items() if value is not None},
                          **{**self.private_keys[-1], **(signing or {})})
