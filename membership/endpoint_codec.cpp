#include "membership/endpoint_codec.hpp"

#include "base/text_io.hpp"
#include "membership/configuration.hpp"

namespace caucus::membership {

void encode(const endpoint& x, byte_writer& out) {
  out.u16(x.port);
  put_text(out, x.host);
}

endpoint decode_endpoint(byte_reader& in) {
  endpoint x;
  x.port = in.u16();
  const auto size = in.u32();
  const auto host = in.bytes(size > host_bytes_max ? in.remaining() + 1 : size);
  x.host.assign(reinterpret_cast<const char*>(host.data()), host.size());
  return x;
}

} // namespace caucus::membership
