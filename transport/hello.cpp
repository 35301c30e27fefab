#include "transport/hello.hpp"

#include "base/feature_level.hpp"
#include "transport/frame_writer.hpp"
#include "transport/msgpack_reader.hpp"

#define MSGPACK_NO_BOOST
#include <msgpack/pack.hpp>

#include <algorithm>

namespace caucus::transport {

namespace {

using packer = msgpack::packer<frame_writer>;

constexpr std::string_view magic = "caucus";
constexpr size_t hello_reason_bytes_max = 600;
constexpr uint32_t hello_fields = 11; ///< Those that every version has.
constexpr uint32_t hello_reply_fields = 12;
constexpr uint32_t introduction_fields = 7; ///< They follow in both.

void pack_text(packer& out, std::string_view text) {
  out.pack_str(static_cast<uint32_t>(text.size()));
  out.pack_str_body(text.data(), static_cast<uint32_t>(text.size()));
}

void pack_start(packer& out, uint32_t fields, uint16_t version, uint16_t oldest_version) {
  out.pack_array(fields + introduction_fields);
  pack_text(out, magic);
  out.pack_uint16(version);
  out.pack_uint16(oldest_version);
}

void pack_identity(packer& out, const node_identity& x) {
  out.pack_uint64(x.cluster.value());
  out.pack_uint64(x.node.value());
  out.pack_uint64(x.directory.value());
  out.pack_uint64(x.boot.value());
  out.pack_uint64(x.founding.id.value());
  pack_text(out,
            std::string_view{x.founding.members}.substr(0, membership::founding_text_bytes_max));
}

void pack_introduction(packer& out, const introduction& x) {
  out.pack_uint16(x.speaks);
  out.pack_uint64(x.replaces.value());
  if (x.is_blank)
    out.pack_true();
  else
    out.pack_false();
  out.pack_uint64(x.knows.value());
  out.pack_uint64(x.catalog);
  out.pack_uint64(x.recorded.value());
  out.pack_uint64(x.recorded_version);
}

/// The peer's text goes into our log: it must not bring line breaks of its own.
std::string cleaned(std::string_view text, size_t bytes_max) {
  std::string x{text.substr(0, bytes_max)};
  std::replace_if(
    x.begin(), x.end(), [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; },
    '?');
  return x;
}

node_identity read_identity(msgpack_reader& in) {
  node_identity x;
  x.cluster = cluster_id{in.read_uint()};
  x.node = node_id{in.read_uint()};
  x.directory = directory_id{in.read_uint()};
  x.boot = boot_count{in.read_uint()};
  x.founding.id = founding_id{in.read_uint()};
  x.founding.members = cleaned(in.read_str(), membership::founding_text_bytes_max);
  return x;
}

/// Reads the rest of a hello or reply; false if it is malformed. An older version's rest is
/// skipped, so that its sender can be told why it is refused.
bool read_introduction(msgpack_reader& in, uint16_t version, introduction& x) {
  if (version < oldest_protocol_version)
    return in.ok();
  const auto speaks = in.read_uint();
  x = {.speaks = static_cast<uint16_t>(speaks),
       .replaces = directory_id{in.read_uint()},
       .is_blank = in.read_bool(),
       .knows = directory_id{in.read_uint()},
       .catalog = in.read_uint(),
       .recorded = directory_id{in.read_uint()},
       .recorded_version = in.read_uint()};
  return speaks != 0 && speaks <= UINT16_MAX
         && (version > protocol_version ? in.ok() : in.at_end());
}

/// Reads the part that is the same in every version; false if this is something else.
bool read_start(msgpack_reader& in, uint32_t fields, uint16_t& version, uint16_t& oldest_version) {
  const auto count = in.read_array();
  if (count < fields || in.read_str() != magic)
    return false;
  const auto newest = in.read_uint();
  const auto oldest = in.read_uint();
  if (newest > UINT16_MAX || oldest > newest || oldest == 0)
    return false;
  version = static_cast<uint16_t>(newest);
  oldest_version = static_cast<uint16_t>(oldest);
  const auto expected = fields + introduction_fields;
  return in.ok()
         && (version < oldest_protocol_version || count == expected
             || (count > expected && version > protocol_version));
}

error malformed(const char* what) {
  return {errc::malformed, std::string{what} + " does not decode"};
}

std::string describe(const node_identity& x) {
  return "node " + std::to_string(x.node.value()) + " of cluster " + to_string(x.cluster);
}

std::string describe_versions(uint16_t newest, uint16_t oldest) {
  return oldest == newest ? std::to_string(newest)
                          : std::to_string(oldest) + " to " + std::to_string(newest);
}

/// Compares what hello and reply have in common.
result<void> check_common(const node_identity& peer, uint16_t version, uint16_t oldest_version,
                          const node_identity& self) {
  if (auto spoken = check_versions(version, oldest_version, describe(peer), describe(self));
      !spoken)
    return spoken;
  if (peer.cluster != self.cluster)
    return error{errc::identity_mismatch,
                 describe(peer) + " met " + describe(self)
                   + ": the clusters differ; check the address and the cluster's name"};
  if (!peer.node)
    return error{errc::identity_mismatch, "a peer claims to be node 0, but ids start at 1"};
  if (peer.node == self.node)
    return error{errc::identity_mismatch,
                 describe(peer)
                   + " met itself or another node with the same id; each node needs its own"};
  return {};
}

} // namespace

frame encode(const hello& x) {
  frame_writer buffer{hello_bytes_max};
  packer out{buffer};
  pack_start(out, hello_fields, x.version, x.oldest_version);
  out.pack_uint8(static_cast<uint8_t>(x.role));
  pack_identity(out, x.from);
  out.pack_uint64(x.to.value());
  pack_introduction(out, x.from.said);
  return std::move(buffer).finish(frame_kind::hello, false);
}

frame encode(const hello_reply& x) {
  frame_writer buffer{hello_bytes_max};
  packer out{buffer};
  pack_start(out, hello_reply_fields, x.version, x.oldest_version);
  if (x.refused == errc::none)
    out.pack_true();
  else
    out.pack_false();
  out.pack_uint8(static_cast<uint8_t>(x.refused));
  pack_text(out, std::string_view{x.reason}.substr(0, hello_reason_bytes_max));
  pack_identity(out, x.from);
  pack_introduction(out, x.from.said);
  return std::move(buffer).finish(frame_kind::hello_reply, false);
}

result<hello> decode_hello(std::span<const std::byte> body) {
  hello x;
  msgpack_reader in{body};
  if (!read_start(in, hello_fields, x.version, x.oldest_version))
    return malformed("a hello");
  const auto role = in.read_uint();
  x.from = read_identity(in);
  x.to = node_id{in.read_uint()};
  if (!read_introduction(in, x.version, x.from.said)
      || role > static_cast<uint8_t>(peer_role::bulk))
    return malformed("a hello");
  x.role = static_cast<peer_role>(role);
  return x;
}

result<hello_reply> decode_hello_reply(std::span<const std::byte> body) {
  hello_reply x;
  msgpack_reader in{body};
  if (!read_start(in, hello_reply_fields, x.version, x.oldest_version))
    return malformed("a hello's reply");
  const auto is_accepted = in.read_bool();
  const auto refused = in.read_uint();
  x.reason = cleaned(in.read_str(), hello_reason_bytes_max);
  x.from = read_identity(in);
  if (!read_introduction(in, x.version, x.from.said) || refused > UINT8_MAX
      || is_accepted != (refused == 0))
    return malformed("a hello's reply");
  x.refused = static_cast<errc>(refused);
  return x;
}

result<void> check_versions(uint16_t newest, uint16_t oldest, const std::string& peer,
                            const std::string& self) {
  if (std::max(oldest, oldest_protocol_version) <= std::min(newest, protocol_version))
    return {};
  return error{errc::version_mismatch,
               peer + " speaks protocol version " + describe_versions(newest, oldest) + ", " + self
                 + " speaks " + describe_versions(protocol_version, oldest_protocol_version)
                 + ": run the same release on both. To upgrade nodes older than 0.3.0, "
                 + feature_level::how_to_upgrade};
}

result<void> check_hello(const hello& x, const node_identity& self) {
  if (auto common = check_common(x.from, x.version, x.oldest_version, self); !common)
    return common;
  if (x.to != self.node)
    return error{
      errc::identity_mismatch,
      describe(x.from) + " dialled node " + std::to_string(x.to.value()) + " and reached "
        + (self.node ? describe(self) + ": check the addresses" : "a process that has no id yet")};
  if (x.role == peer_role::client)
    return error{errc::identity_mismatch,
                 describe(self) + " serves only members on this port, not clients"};
  return {};
}

result<void> check_hello_reply(const hello_reply& x, const node_identity& self, node_id dialled) {
  if (auto common = check_common(x.from, x.version, x.oldest_version, self); !common)
    return common;
  if (x.from.node != dialled)
    return error{errc::identity_mismatch, describe(self) + " dialled node "
                                            + std::to_string(dialled.value()) + " and reached "
                                            + describe(x.from) + ": check the addresses"};
  return {};
}

} // namespace caucus::transport
