terraform {
  required_providers {
    random = { source = "registry.terraform.io/hashicorp/random" }
  }
}

variable "words" {}
variable "prefixes" { type = list(string) }

resource "random_pet" "name" {
  length = var.words
  prefix = join("", var.prefixes)
}
resource "random_password" "key" { length = 24 }

output "name" { value = random_pet.name.id }
output "key" {
  value     = random_password.key.result
  sensitive = true
}
